package io.cyxcloud.admin.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cyxcloud.admin.api.AdminException;
import io.cyxcloud.admin.api.Documents;
import io.cyxcloud.admin.api.EventStream;
import io.cyxcloud.events.access.AccessRecord;
import io.cyxcloud.events.access.RequestTotals;
import io.cyxcloud.events.access.Traffic;
import io.cyxcloud.events.disk.RoleReport;
import io.cyxcloud.s3.protocol.core.Query;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestTraceTest implements EventStream.Listener {
    private static final AccessRecord GET =
            new AccessRecord(
                    "",
                    0,
                    5_000,
                    "GET",
                    "get_object",
                    "b",
                    "dir/k",
                    "/b/dir/k?secret",
                    206,
                    "",
                    false,
                    0,
                    0,
                    "",
                    "KEY",
                    "",
                    false,
                    "",
                    4,
                    "alice",
                    "");

    private final List<String> lines = new ArrayList<>();
    private boolean behind;

    @ParameterizedTest
    @CsvSource({
        "bucket=b,bucket=c",
        "prefix=dir/,prefix=k",
        "user=alice,user=ali",
        "user=KEY,user=KEY&bucket=c",
        "operation=GetObject,operation=put_object",
        "operation=get_object,operation=iam:GetUser",
        "bucket=b,operation=minio:add-user&operation=sts:AssumeRoleWithWebIdentity",
        "status=2xx,status=200",
        "status=404&status=206,status=4xx",
        "errors=false,errors=true",
        "durationMsMin=5,durationMsMin=6"
    })
    void filters(String matching, String other) {
        assertThat(filter(matching)).accepts(GET);
        assertThat(filter(other)).rejects(GET);
    }

    @ParameterizedTest
    @CsvSource({
        "operation=get",
        "operation=iam:GetUsr",
        "operation=sts:GetUser",
        "operation=minio:add",
        "status=40",
        "durationMsMin=-1",
        "bucket=s3://b"
    })
    void rejectsInvalidFilters(String query) {
        assertThatThrownBy(() -> filter(query)).isInstanceOf(AdminException.class);
    }

    @Test
    void omitsTheQueryAndReportsEveryLossOnce() {
        var trace = new RequestTrace(_ -> true, this);
        trace.onRecord(GET);
        assertThat(lines.removeFirst()).contains("dir/k").doesNotContain("secret");
        behind = true;
        trace.onRecord(GET);
        trace.onRecord(report(7));
        assertThat(lines).isEmpty();
        behind = false;
        trace.onRecord(report(0));
        trace.onRecord(report(0));
        assertThat(lines)
                .satisfiesExactly(
                        line -> assertThat(line).contains(":7,", "access log"),
                        line -> assertThat(line).contains(":1,", "add a filter"));
    }

    private static RoleReport report(long unlogged) {
        return new RoleReport(
                "m1",
                List.of(),
                0,
                0,
                new Traffic(1, RequestTotals.ZERO, List.of(), Map.of(), Map.of(), unlogged),
                List.of());
    }

    private static Predicate<AccessRecord> filter(String query) {
        return RequestTrace.filter(
                Documents.fromQuery(EventApi.TraceQuery.class, Query.parse(query)));
    }

    @Override
    public void onEvent(String event) {
        lines.add(event);
    }

    @Override
    public boolean isBehind() {
        return behind;
    }

    @Override
    public void onEnd() {}
}
