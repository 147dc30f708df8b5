package io.cyxcloud.placement.projection.core;

import io.cyxcloud.events.usage.AccountUsage;
import io.cyxcloud.events.usage.UsageEvent;
import io.cyxcloud.events.usage.UsageEvent.DayClosed;
import io.cyxcloud.events.usage.UsageEvent.UsageRecorded;
import java.util.Locale;

/**
 * Projects the lines of usage statements and the events that close each day. A database view
 * selects the statements that are in effect.
 */
final class UsageRows {
    private UsageRows() {}

    static void write(UsageEvent event, RecordCoordinates at, RowChanges out) {
        switch (event) {
            case UsageRecorded stated -> {
                AccountUsage usage = stated.usage();
                out.put(
                        Tables.USAGE_LINES,
                        Tables.STATEMENT.is(stated.commandId().value()),
                        Tables.KIND.is(usage.kind().name().toLowerCase(Locale.ROOT)),
                        Tables.ACCOUNT.is(usage.account()),
                        Tables.DAY.is(stated.day().value()),
                        Tables.BYTE_HOURS.is(usage.byteHours()),
                        Tables.REQUESTS.is(usage.requestCount()),
                        Tables.EGRESS_BYTES.is(usage.egressBytes()));
            }
            case DayClosed closed ->
                    out.put(
                            Tables.USAGE_CLOSINGS,
                            Tables.LOG_PARTITION.is(at.partition()),
                            Tables.LOG_OFFSET.is(at.offset()),
                            Tables.AT.is(closed.atMs()),
                            Tables.DAY.is(closed.day().value()),
                            Tables.STATEMENT.is(closed.commandId().value()));
        }
    }
}
