package io.cyxcloud.placement.client.routing;

import static org.assertj.core.api.Assertions.assertThat;

import io.cyxcloud.placement.api.LocalInstance;
import io.cyxcloud.placement.api.MetadataRoute;
import io.cyxcloud.placement.api.QueryEndpoint;
import io.cyxcloud.placement.api.query.MetadataQuery;
import io.cyxcloud.placement.api.query.MetadataQuery.FindBucket;
import io.cyxcloud.placement.api.query.MetadataResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.NotOwnerResponse;
import io.cyxcloud.placement.api.query.MetadataResponse.UnavailableResponse;
import io.cyxcloud.placement.api.query.MetadataTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LocalFirstRouteTest {
    private static final QueryEndpoint SEED = new QueryEndpoint("seed", 1);
    private static final QueryEndpoint OWN = new QueryEndpoint("own", 1);

    private final List<List<QueryEndpoint>> connections = new ArrayList<>();
    private final LocalFirstRoute route =
            new LocalFirstRoute(
                    List.of(SEED),
                    seeds -> {
                        connections.add(seeds);
                        return new Named("remote");
                    });

    /** Responds with its name. */
    private record Named(String name) implements MetadataRoute {
        @Override
        public MetadataResponse query(MetadataQuery query, Duration within) {
            return new UnavailableResponse(name);
        }

        @Override
        public void close() {}
    }

    private record Instance(String name, boolean isOwner, boolean hasPeers)
            implements LocalInstance {
        @Override
        public QueryEndpoint endpoint() {
            return OWN;
        }

        @Override
        public boolean serves(MetadataTable table, int partition) {
            return isOwner;
        }

        @Override
        public MetadataRoute queries() {
            return new Named(name);
        }
    }

    private MetadataResponse query() {
        return route.query(new FindBucket("b"), Duration.ofSeconds(1));
    }

    @Test
    void usesTheNetworkWithoutLocalInstance() {
        assertThat(query()).isEqualTo(new UnavailableResponse("remote"));
    }

    @Test
    void followsRestartsOfTheOnlyInstanceWithoutConnecting() throws Exception {
        route.expectLocal();
        assertThat(query()).isInstanceOf(NotOwnerResponse.class);
        AutoCloseable first = route.attach(new Instance("first", true, false));
        assertThat(query()).isEqualTo(new UnavailableResponse("first"));
        first.close();
        assertThat(query()).isInstanceOf(NotOwnerResponse.class);
        var _ = route.attach(new Instance("second", true, false));
        first.close();
        assertThat(query()).isEqualTo(new UnavailableResponse("second"));
        assertThat(connections).isEmpty();
    }

    @Test
    void findsInstancesThatJoinedLaterThroughTheLocalOne() throws Exception {
        AutoCloseable local = route.attach(new Instance("local", false, true));
        assertThat(query()).isEqualTo(new UnavailableResponse("remote"));
        local.close();
        assertThat(query()).isEqualTo(new UnavailableResponse("remote"));
        assertThat(connections).containsExactly(List.of(SEED, OWN));
    }
}
