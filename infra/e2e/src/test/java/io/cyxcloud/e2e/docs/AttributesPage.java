package io.cyxcloud.e2e.docs;

import io.cyxcloud.events.object.Attribute;
import io.cyxcloud.events.object.AttributePath;
import io.cyxcloud.events.object.AttributeRule;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/** Renders what each path does with each attribute of an object. */
final class AttributesPage {
    private AttributesPage() {}

    static String render() {
        Page page =
                new Page("Object attributes")
                        .paragraph(
"""
Each column is a way to derive one object version from another. A *kept* attribute has the
source's value. A *reset* one has the value that a new upload would have. A source with a
*rejected* attribute is left alone, and the error names it. `AttributePathsIT` and
                                `SalvageIT` check the table.\
""")
                        .table(
                                row("attribute", AttributesPage::title),
                                Stream.of(Attribute.values())
                                        .map(attribute ->
                                                row(
                                                        attribute.label(),
                                                        path -> cell(path.rule(attribute))))
                                        .toList())
                        .paragraph(
"""
*Parts* are the sizes, ETags and checksums of a multipart object's parts. *Headers* are
Content-Type and the other standard headers. The *redirect* is the website redirect location.\
""");
        for (AttributePath path : AttributePath.values()) {
            page.paragraph("**" + title(path) + ".** " + reasons(path));
        }
        return page.toString();
    }

    private static List<String> row(String first, Function<AttributePath, String> cell) {
        return Stream.concat(Stream.of(first), Stream.of(AttributePath.values()).map(cell))
                .toList();
    }

    private static String cell(AttributeRule rule) {
        return switch (rule) {
            case KEPT -> "kept";
            case RESET -> "*reset*";
            case REJECTED -> "**rejected**";
        };
    }

    private static String title(AttributePath path) {
        return path == AttributePath.COPY_OBJECT
                ? "CopyObject"
                : path.name().toLowerCase(Locale.ROOT);
    }

    private static String reasons(AttributePath path) {
        return switch (path) {
            case COPY_OBJECT ->
"""
As in S3, the request sets what is reset, and directives replace the metadata, tags
or annotations. A copy that [cannot share its bytes](../concepts/copies.md) has one
part, so the ETag and a composite checksum of a multipart source change.\
""";
            case CP ->
                    """
                    Also `mirror`. Both write a new object with the caller's permissions, read it back, and
                    fail if it lacks an attribute. In `cp`, `mv`, migration and replication, grants and annotations
                    arrive just after the content, and a STANDARD object gets the bucket's default class.
                    A store that does not show an object's parts loses them.\
                    """;
            case MV ->
                    """
                    The source is deleted only if its copy has everything that is kept, so the caller must be
                    able to read all of that. The exceptions are ETags, parts and the default checksum, CRC64NVME,
                    at another store. A locked source stays behind its delete marker.\
                    """;
            case RESTORE ->
"""
A [restore](../operations/history.md) writes a new version. Locks protect the
version that they were set on, and grants may have been revoked since. If the key still has
the same object, with other tags or annotations, its current locks and grants stay.\
""";
            case FORK -> "A fork has its own owner and permissions, and no Object Lock.";
            case TRANSITION -> "The lifecycle rule sets the storage class.";
            case MIGRATE ->
                    """
                    The source has its own users and keys, and may block its public grants in ways that a
                    migration cannot see. Times are as exact as its listings. A retention that has ended is not copied.\
                    """;
            case REPLICATE ->
                    """
                    The target has its own users and keys, so a grant to a user takes effect only in that user's
                    cluster. A retention that has ended is not copied.
                    [Another store](../operations/replication.md#what-is-replicated) keeps less.\
                    """;
            case SALVAGE ->
"""
[Salvage](../operations/salvage.md) uploads objects again, to a cluster with other
users and keys. Shards have the attributes from the time of their write, and
annotations are not among them. Deleted objects reappear, so none is locked.\
""";
        };
    }
}
