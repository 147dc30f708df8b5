package io.cyxcloud.cli.recovery;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.events.value.ChunkId;
import io.cyxcloud.events.value.DiskId;
import io.cyxcloud.events.value.Plural;
import io.cyxcloud.tools.audit.Audit;
import io.cyxcloud.tools.audit.core.Finding;
import io.cyxcloud.tools.audit.core.StreamUse;
import java.io.PrintWriter;
import java.util.Locale;

/** Prints an audit's progress, one line per finding, and a summary. Not thread-safe. */
final class VerifyReport {
    private final PrintWriter out;
    private final PrintWriter err;
    private final boolean json;

    /**
     * Creates a report.
     *
     * @param err receives the progress lines
     */
    VerifyReport(PrintWriter out, PrintWriter err, boolean json) {
        this.out = out;
        this.err = err;
        this.json = json;
    }

    void progress(Audit.Result soFar) {
        err.println(counts(soFar) + ", " + soFar.findings().size() + " to recheck");
        err.flush();
    }

    void printResult(Audit.Result result) {
        result.findings().forEach(finding -> out.println(json ? json(finding) : text(finding)));
        if (json) {
            ObjectNode line = JsonNodeFactory.instance.objectNode();
            line.put("streams", result.streams());
            line.put("chunks", result.chunks());
            line.put("shards", result.shards());
            line.put("inventoried", result.inventoried());
            line.put("bytesRead", result.bytesRead());
            line.put("differences", result.findings().size());
            line.put("complete", result.complete());
            out.println(line);
        } else {
            String suffix =
                    result.complete()
                            ? " differences"
                            : " differences; stopped early because there are too many";
            out.println(counts(result) + ": " + result.findings().size() + suffix);
        }
        out.flush();
    }

    private static String counts(Audit.Result result) {
        return "%s, %s, %s; %s; %s read"
                .formatted(
                        Plural.of(result.streams(), "stream"),
                        Plural.of(result.chunks(), "chunk"),
                        Plural.of(result.shards(), "shard"),
                        Plural.of(result.inventoried(), "inventory entry", "inventory entries"),
                        Plural.of(result.bytesRead(), "byte"));
    }

    static String text(Finding finding) {
        StringBuilder line = new StringBuilder(name(finding));
        ChunkId chunk = finding.chunk();
        if (chunk != null) {
            line.append(' ').append(chunk);
            if (finding.index() >= 0) {
                line.append('/').append(finding.index());
            }
        }
        DiskId disk = finding.disk();
        if (disk != null) {
            line.append(" on ").append(disk);
        }
        StreamUse use = finding.use();
        if (use != null) {
            line.append(" of ").append(use.bucketName()).append('/').append(use.key());
        }
        return line + ": " + finding.kind().text() + " (" + finding.detail() + ")";
    }

    static ObjectNode json(Finding finding) {
        ObjectNode line = JsonNodeFactory.instance.objectNode();
        line.put("kind", name(finding));
        ChunkId chunk = finding.chunk();
        if (chunk != null) {
            line.put("stream", chunk.stream().toString());
            line.put("chunk", chunk.index());
            if (finding.index() >= 0) {
                line.put("shard", finding.index());
            }
        }
        DiskId disk = finding.disk();
        if (disk != null) {
            line.put("disk", disk.value());
        }
        StreamUse use = finding.use();
        if (use != null) {
            line.put("bucket", use.bucketName());
            line.put("key", use.key());
        }
        return line.put("detail", finding.detail());
    }

    private static String name(Finding finding) {
        return finding.kind().name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
