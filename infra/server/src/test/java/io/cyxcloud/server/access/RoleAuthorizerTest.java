package io.cyxcloud.server.access;

import static org.apache.kafka.server.authorizer.AuthorizationResult.ALLOWED;
import static org.apache.kafka.server.authorizer.AuthorizationResult.DENIED;
import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.shardstore.protocol.PeerIdentity;
import io.cyxcloud.shardstore.protocol.PeerRole;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.junit.jupiter.api.Test;

class RoleAuthorizerTest {
    private final RoleAuthorizer authorizer = new RoleAuthorizer();

    @Test
    void aRemovedMachineCannotClaimToLeadTheQuorum() {
        authorizer.configure(Map.of(RoleAuthorizer.REFUSED_NAMES, "m1,m3"));

        assertThat(claimLeadership("m1")).containsExactly(DENIED);
        assertThat(claimLeadership("m3")).containsExactly(DENIED);
        assertThat(claimLeadership("m10")).containsExactly(ALLOWED);
    }

    private List<AuthorizationResult> claimLeadership(String machine) {
        var request =
                new RequestContext(
                        new RequestHeader(ApiKeys.BEGIN_QUORUM_EPOCH, (short) 1, "test", 1),
                        "connection",
                        InetAddress.getLoopbackAddress(),
                        new PeerPrincipal(new PeerIdentity(PeerRole.BROKER, machine)),
                        new ListenerName("CONTROLLER"),
                        SecurityProtocol.SSL,
                        ClientInformation.EMPTY,
                        false);
        var cluster =
                new ResourcePattern(
                        ResourceType.CLUSTER, Resource.CLUSTER_NAME, PatternType.LITERAL);
        return authorizer.authorize(
                request, List.of(new Action(AclOperation.CLUSTER_ACTION, cluster, 1, true, false)));
    }
}
