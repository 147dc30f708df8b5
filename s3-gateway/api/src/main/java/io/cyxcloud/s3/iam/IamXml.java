package io.cyxcloud.s3.iam;

import io.cyxcloud.events.identity.EntityLabels;
import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.XmlWriter;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** Writes the XML elements that several IAM responses share. */
final class IamXml {
    private IamXml() {}

    /** Writes a page of members and the marker of the next page. */
    static <T> void page(
            XmlWriter out, String list, IamForm.Page<T> page, BiConsumer<XmlWriter, T> member) {
        out.open(list);
        for (T item : page.items()) {
            member.accept(out, item);
        }
        out.close().text("IsTruncated", page.marker() != null);
        if (page.marker() != null) {
            out.text("Marker", page.marker());
        }
    }

    static void user(
            IamCall call, XmlWriter out, String element, UserRow user, EntityLabels labels) {
        out.open(element)
                .text("Path", labels.path())
                .text("UserName", user.name())
                .text("UserId", user.ownerId())
                .text("Arn", call.arn(user, labels))
                .text("CreateDate", IsoTime.format(user.createdMs()));
        closeWithTags(out, element, labels);
    }

    /** Ends an entity's element. As in IAM, the members of a list have no tags. */
    static void closeWithTags(XmlWriter out, String element, EntityLabels labels) {
        if (!element.equals("member") && !labels.tags().isEmpty()) {
            out.open("Tags");
            sortedTags(labels).forEach(tag -> tag(out, tag));
            out.close();
        }
        out.close();
    }

    static List<Map.Entry<String, String>> sortedTags(EntityLabels labels) {
        return labels.tags().entrySet().stream().sorted(Map.Entry.comparingByKey()).toList();
    }

    static void tag(XmlWriter out, Map.Entry<String, String> tag) {
        out.open("member").text("Key", tag.getKey()).text("Value", tag.getValue()).close();
    }

    static void group(IamCall call, XmlWriter out, String element, EntityRow group) {
        out.open(element)
                .text("Path", group.labels().path())
                .text("GroupName", group.entity().name())
                .text("GroupId", group.id())
                .text("Arn", call.arn(group))
                .text("CreateDate", IsoTime.format(group.createdMs()))
                .close();
    }
}
