package io.cyxcloud.kafka.broker;

import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData.MemberIdentity;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/**
 * Removes members from a consumer group, inside its coordinator. The admin client of Kafka 4.2.2
 * can remove only static members, or all. Thread-safe.
 */
final class GroupEviction {
    private GroupEviction() {}

    /** Does not block, and does nothing if another broker coordinates the group. */
    static CompletableFuture<?> evict(
            GroupCoordinator coordinator, String group, Predicate<String> clientIds) {
        return coordinator
                .describeGroups(context(ApiKeys.DESCRIBE_GROUPS), List.of(group))
                .thenApply(groups ->
                        groups.getFirst().members().stream()
                                .filter(member -> clientIds.test(member.clientId()))
                                .map(member -> new MemberIdentity().setMemberId(member.memberId()))
                                .toList())
                .thenCompose(members ->
                        members.isEmpty()
                                ? CompletableFuture.completedFuture(null)
                                : coordinator.leaveGroup(
                                        context(ApiKeys.LEAVE_GROUP),
                                        new LeaveGroupRequestData()
                                                .setGroupId(group)
                                                .setMembers(members)));
    }

    private static RequestContext context(ApiKeys api) {
        return new RequestContext(
                new RequestHeader(api, api.latestVersion(), "eviction", 0),
                "",
                InetAddress.getLoopbackAddress(),
                KafkaPrincipal.ANONYMOUS,
                ListenerName.forSecurityProtocol(SecurityProtocol.SSL),
                SecurityProtocol.SSL,
                ClientInformation.EMPTY,
                false);
    }
}
