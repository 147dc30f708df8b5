package io.cyxcloud.perf.measure;

/**
 * Selected fields of {@code /proc/PID/stat}; see proc(5).
 *
 * @param pid the process id
 * @param parentPid the parent's process id
 * @param cpuTicks the user and system time of the process and its reaped children, at {@link
 *     #TICKS_PER_SECOND}
 * @param residentPages the resident set size, in pages
 * @param threadCount the number of threads
 */
public record ProcStat(
        long pid, long parentPid, long cpuTicks, long residentPages, long threadCount) {
    /** USER_HZ: 100 on every Linux architecture that runs a JVM, whatever the kernel's own HZ. */
    public static final int TICKS_PER_SECOND = 100;

    /**
     * Parses a line. The command name, second, is in parentheses and may itself contain blanks and
     * parentheses, so the fields are counted from the last closing one.
     */
    public static ProcStat parse(String line) {
        int open = line.indexOf('(');
        int close = line.lastIndexOf(')');
        if (open < 1 || close < open) {
            throw new IllegalArgumentException("not a /proc/PID/stat line: " + line);
        }
        String[] fields = line.substring(close + 1).strip().split("\\s+", -1);
        if (fields.length < 22) {
            throw new IllegalArgumentException("too few fields in /proc/PID/stat: " + line);
        }
        // fields[0] is field 3 of proc(5): state; 4 ppid;  14 utime, 15 stime,
        // 16 cutime, 17 cstime; 20 num_threads; 24 rss
        long ticks = 0;
        for (int field = 14; field <= 17; field++) {
            ticks += Long.parseLong(fields[field - 3]);
        }
        return new ProcStat(
                Long.parseLong(line.substring(0, open).strip()),
                Long.parseLong(fields[1]),
                ticks,
                Long.parseLong(fields[21]),
                Long.parseLong(fields[17]));
    }
}
