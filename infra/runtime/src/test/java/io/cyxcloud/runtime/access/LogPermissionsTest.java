package io.cyxcloud.runtime.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.events.topic.Topic;
import io.cyxcloud.events.topic.Topics;
import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;

/** States the limits that a change to the table must keep, independently of the table. */
class LogPermissionsTest {
    @Test
    void aDiskWritesNoCommandAndReadsNoObjectOrUser() {
        assertThat(topics(PeerRole.DISK, AclOperation.WRITE))
                .containsExactlyInAnyOrder(Topics.HEARTBEATS, Topics.SHARD_EVENTS);
        assertThat(topics(PeerRole.DISK, AclOperation.READ))
                .containsExactlyInAnyOrder(
                        Topics.DISK_COMMANDS,
                        Topics.HEARTBEATS,
                        Topics.SCHEMAS,
                        Topics.LOG_BINDINGS);
    }

    @Test
    void analystsReadNeitherInlineDataNorSecrets() {
        assertThat(topics(PeerRole.ANALYST, AclOperation.READ))
                .doesNotContain(
                        Topics.OBJECT_COMMANDS, Topics.IDENTITY_COMMANDS, Topics.IDENTITY_EVENTS);
        for (String topic :
                List.of("cyx-placement-objects-changelog", "other.cyx.object-commands", "__x")) {
            assertThat(allows(PeerRole.ANALYST, AclOperation.READ, topic)).as(topic).isFalse();
        }
    }

    @Test
    void observersWriteToNoTopicOfTheLog() {
        for (PeerRole role : List.of(PeerRole.ANALYST, PeerRole.PROJECTION)) {

            assertThat(topics(role, AclOperation.WRITE)).as("%s", role).isEmpty();
        }
    }

    @Test
    void theConsoleHasTheOperatorsPermissions() {
        assertThat(LogPermissions.grants(PeerRole.CONSOLE))
                .isEqualTo(LogPermissions.grants(PeerRole.OPERATOR));
    }

    @Test
    void onlyBrokersMayActAsBrokers() {
        assertThat(PeerRole.values())
                .filteredOn(role ->
                        LogPermissions.allows(
                                new PeerIdentity(role, "a"),
                                AclOperation.CLUSTER_ACTION,
                                ResourceType.CLUSTER,
                                "kafka-cluster"))
                .containsExactly(PeerRole.BROKER);
    }

    @Test
    void theAclsForAnExternalKafkaGiveTheSameAccessAndStayInsideTheCluster() {
        for (PeerRole role : LogPermissions.CLIENT_ROLES) {
            List<AclBinding> acls = LogPermissions.acls(role, "User:a");
            assertThat(acls)
                    .allMatch(acl -> acl.pattern().name().matches("cyx[.-].*|kafka-cluster"));
            for (AclOperation operation : List.of(AclOperation.READ, AclOperation.WRITE)) {
                assertThat(Topics.ALL)
                        .filteredOn(topic ->
                                acls.stream().anyMatch(acl -> grants(acl, operation, topic)))
                        .as("%s %s", role, operation)
                        .containsExactlyElementsOf(topics(role, operation));
            }
        }
    }

    private static boolean grants(AclBinding acl, AclOperation operation, Topic<?> topic) {
        return acl.pattern().resourceType() == ResourceType.TOPIC
                && Set.of(operation, AclOperation.ALL).contains(acl.entry().operation())
                && (acl.pattern().patternType() == PatternType.PREFIXED
                        ? topic.name().startsWith(acl.pattern().name())
                        : topic.name().equals(acl.pattern().name()));
    }

    private static List<Topic<?>> topics(PeerRole role, AclOperation operation) {
        return Topics.ALL.stream().filter(topic -> allows(role, operation, topic.name())).toList();
    }

    private static boolean allows(PeerRole role, AclOperation operation, String topic) {
        return LogPermissions.allows(
                new PeerIdentity(role, "a"), operation, ResourceType.TOPIC, topic);
    }
}
