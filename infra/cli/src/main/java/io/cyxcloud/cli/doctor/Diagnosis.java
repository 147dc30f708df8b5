package io.cyxcloud.cli.doctor;

/**
 * The result of one check.
 *
 * @param advice the suggested fix; empty if the check passed
 */
public record Diagnosis(Grade grade, String subject, String finding, String advice) {
    /** The severity of a finding. */
    public enum Grade {
        OK,
        WARNING,
        PROBLEM
    }

    static Diagnosis ok(String subject, String finding) {
        return new Diagnosis(Grade.OK, subject, finding, "");
    }

    static Diagnosis warning(String subject, String finding, String advice) {
        return new Diagnosis(Grade.WARNING, subject, finding, advice);
    }

    static Diagnosis problem(String subject, String finding, String advice) {
        return new Diagnosis(Grade.PROBLEM, subject, finding, advice);
    }
}
