package io.cyxcloud.e2e.docs;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.TopicPrefix;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.runtime.access.Grant;
import io.cyxcloud.runtime.access.LogPermissions;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/** Renders the permissions of each role on the brokers. {@code LogAccessIT} reads the result. */
final class LogPermissionsPage {
    /** One topic of each kind that the catalogue does not list. */
    private static final List<String> EXAMPLES =
            List.of("cyx-placement-objects-changelog", "cyx-repair-repairs-changelog", "uploads");

    private LogPermissionsPage() {}

    static String render() {
        List<String> header = new ArrayList<>(List.of("topic"));
        LogPermissions.CLIENT_ROLES.forEach(role -> header.add(role.text()));
        return new Page("Log permissions")
                .paragraph(
                        "The brokers allow each [certificate role](../operations/log-access.md)"
                                + " these operations, and deny all others. Role `broker` may do"
                                + " everything, and role `relay` nothing. Names are shown without"
                                + " `kafka.topicPrefix`.")
                .heading(2, "Topics")
                .paragraph(
                        "R: read. W: write. A: administer (delete records, change settings, delete"
                                + " the topic). All roles below can list the `cyx.` topics and see"
                                + " their end offsets. The last three rows stand for the metadata"
                                + " changelogs, the repair changelog, and the topics of"
                                + " [notification targets](../operations/notifications.md), which"
                                + " role `worker` also creates.")
                .table(
                        header,
                        Stream.concat(Topics.ALL.stream().map(Topic::baseName), EXAMPLES.stream())
                                .map(LogPermissionsPage::topicRow)
                                .toList())
                .heading(2, "Groups, transactions and the Kafka cluster")
                .paragraph("NAME is the name in the certificate. A dot and any text may follow it.")
                .table(
                        List.of("role", "consumer groups", "transactional ids", "cluster"),
                        LogPermissions.CLIENT_ROLES.stream()
                                .map(role ->
                                        List.of(
                                                role.text(),
                                                describe(role, ResourceType.GROUP),
                                                describe(role, ResourceType.TRANSACTIONAL_ID),
                                                describe(role, ResourceType.CLUSTER)))
                                .toList())
                .toString();
    }

    private static List<String> topicRow(String topic) {
        List<String> row = new ArrayList<>(List.of(Page.literal(topic)));
        for (PeerRole role : LogPermissions.CLIENT_ROLES) {
            row.add(
                    letter("R", role, AclOperation.READ, topic)
                            + letter("W", role, AclOperation.WRITE, topic)
                            + letter("A", role, AclOperation.DELETE, topic));
        }
        return row;
    }

    private static String letter(String text, PeerRole role, AclOperation operation, String topic) {
        PeerIdentity peer = new PeerIdentity(role, "any");
        return LogPermissions.allows(peer, operation, ResourceType.TOPIC, TopicPrefix.add(topic))
                ? text
                : "";
    }

    private static String describe(PeerRole role, ResourceType type) {
        return LogPermissions.grants(role).stream()
                .filter(grant -> grant.type() == type)
                .map(LogPermissionsPage::describe)
                .collect(Collectors.joining(", "));
    }

    private static String describe(Grant grant) {
        String operations =
                grant.operations().stream()
                        .sorted()
                        .map(AclOperation::name)
                        .collect(Collectors.joining(", "));
        return switch (grant.scope()) {
            case EXACT -> operations + " " + Page.literal(grant.baseName());
            case PREFIX -> operations + " " + Page.literal(grant.baseName() + "*");
            case OWN -> operations + " " + Page.literal(grant.baseName() + "NAME");
            case EXTERNAL, ANY -> operations;
        };
    }
}
