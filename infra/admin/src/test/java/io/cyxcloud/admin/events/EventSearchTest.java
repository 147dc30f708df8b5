package io.cyxcloud.admin.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.events.log.LogPosition;
import io.cyxcloud.events.topic.Topics;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class EventSearchTest {
    private final List<PublicEvent> log = new ArrayList<>();
    private int readMax;

    private final EventSearch.Source source =
            new EventSearch.Source() {
                @Override
                public long offsetSum(long timeMs) {
                    return log.stream().takeWhile(event -> event.timestampMs() < timeMs).count();
                }

                @Override
                public void read(long fromMs, long toMs, Consumer<PublicEvent> sink) {
                    List<PublicEvent> window =
                            log.subList((int) offsetSum(fromMs), (int) offsetSum(toMs));
                    readMax = Math.max(readMax, window.size());
                    window.stream()
                            .filter(event -> event.position().offset() % 7 == 0)
                            .forEach(sink);
                }
            };

    private List<String> all(boolean oldestFirst) {
        List<String> lines = new ArrayList<>();
        String cursor = null;
        do {
            EventApi.EventPage page = EventSearch.page(source, 0, 1L << 40, oldestFirst, cursor);
            assertThat(page.events()).hasSizeLessThanOrEqualTo(EventSearch.PAGE_MAX);
            lines.addAll(page.events());
            cursor = page.cursor();
        } while (cursor != null);
        return lines;
    }

    @Test
    void pagesReturnEveryMatchOnceAndInOrderFromBoundedWindows() {
        for (int i = 0; i < 12_000; i++) {
            log.add(
                    new PublicEvent(
                            Topics.AUDIT,
                            new LogPosition(0, i),
                            1_000_000 + i / 30,
                            "event",
                            false));
        }
        List<String> expected =
                log.stream()
                        .filter(event -> event.position().offset() % 7 == 0)
                        .map(PublicEvent::line)
                        .toList();
        assertThat(all(true)).isEqualTo(expected);
        assertThat(all(false)).isEqualTo(expected.reversed());
        assertThat(readMax).isLessThanOrEqualTo(EventSearch.WINDOW_OFFSETS_MAX);
    }

    @Test
    void rejectsAnInvalidCursorOrRange() {
        assertThatThrownBy(() -> EventSearch.page(source, 0, 1L, false, "x"))
                .hasMessageContaining("invalid cursor");
        assertThatThrownBy(() -> EventSearch.page(source, 2, 1L, false, null))
                .hasMessageContaining("time range");
    }
}
