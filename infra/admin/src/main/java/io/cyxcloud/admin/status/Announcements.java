package io.cyxcloud.admin.status;

import io.cyxcloud.events.codec.Announcement;
import io.cyxcloud.events.disk.Heartbeat;
import io.cyxcloud.events.disk.RoleReport;
import io.cyxcloud.events.log.EventFeed;
import io.cyxcloud.events.value.RulesRange;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/** The latest announcement of each disk and process. For one thread. */
public final class Announcements implements EventFeed.Sink {
    private record Heard(Announcement software, long atMs) {}

    private final Map<String, Heard> latest = new HashMap<>();

    @Override
    public void accept(EventFeed.Entry entry) {
        switch (entry.value()) {
            case RoleReport report when report.roles().isEmpty() -> latest.remove(report.process());
            case RoleReport report -> put(report.process(), entry);
            case Heartbeat heartbeat -> put(heartbeat.disk().value(), entry);
            default -> {}
        }
    }

    private void put(String name, EventFeed.Entry entry) {
        Announcement.parse(entry.header(Announcement.HEADER))
                .ifPresent(software -> latest.put(name, new Heard(software, entry.timestampMs())));
    }

    /** Forgets the announcements before a Unix time in ms, and returns the others by name. */
    public Map<String, Announcement> since(long timeMs) {
        latest.values().removeIf(heard -> heard.atMs() < timeMs);
        Map<String, Announcement> all = new TreeMap<>();
        latest.forEach((name, heard) -> all.put(name, heard.software()));
        return all;
    }

    /** Returns the next step of an unfinished upgrade; empty if there is none. */
    public static String notice(Collection<Announcement> all) {
        RulesRange inUse =
                all.stream()
                        .map(Announcement::inUse)
                        .reduce(RulesRange.of(RulesRange.FIRST), RulesRange::max);
        var newest = all.stream().mapToInt(one -> one.supported().newest()).summaryStatistics();
        if (newest.getMax() <= inUse.oldest()) {
            return "";
        }
        return (newest.getMin() < newest.getMax()
                        ? "only some members support rules version %d; see 'cyxcloud upgrade'"
                        : "rules version %d awaits finalization; run 'cyxcloud upgrade --finalize'")
                .formatted(newest.getMax());
    }
}
