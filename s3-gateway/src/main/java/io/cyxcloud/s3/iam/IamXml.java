package io.cyxcloud.s3.iam;

import io.cyxcloud.events.identity.EntityRow;
import io.cyxcloud.events.identity.UserRow;
import io.cyxcloud.s3.protocol.core.IsoTime;
import io.cyxcloud.s3.protocol.core.XmlWriter;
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

    static void user(IamCall call, XmlWriter out, String element, UserRow user) {
        out.open(element)
                .text("Path", "/")
                .text("UserName", user.name())
                .text("UserId", user.ownerId())
                .text("Arn", call.arn(user))
                .text("CreateDate", IsoTime.format(user.createdMs()))
                .close();
    }

    static void group(IamCall call, XmlWriter out, String element, EntityRow group) {
        out.open(element)
                .text("Path", "/")
                .text("GroupName", group.entity().name())
                .text("GroupId", group.id())
                .text("Arn", call.arn(group))
                .text("CreateDate", IsoTime.format(group.createdMs()))
                .close();
    }
}
