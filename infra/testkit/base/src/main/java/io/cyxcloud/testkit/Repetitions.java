package io.cyxcloud.testkit;

/** The number of repetitions of a randomised test, which is higher in the long profile. */
public final class Repetitions {
    private Repetitions() {}

    /** Returns the value of the system property if it is set, else the count for the profile. */
    public static int of(String property, int count, int longCount) {
        return Integer.getInteger(property, Boolean.getBoolean("test.long") ? longCount : count);
    }
}
