package io.cyxcloud.events.log;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.utils.Utils;

/**
 * A group coordinator on a real socket that admits each member without partitions. Unlike a real
 * broker, it can fall silent at an exact point of the protocol.
 */
final class ScriptedCoordinator implements AutoCloseable {
    static final String GROUP = "group";

    /** Completes when a JoinGroup request was left without a response. */
    final CompletableFuture<Boolean> frozen = new CompletableFuture<>();

    private final AtomicBoolean freezeAtJoin = new AtomicBoolean();
    private final ServerSocket server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    private final Node node =
            new Node(1, server.getInetAddress().getHostAddress(), server.getLocalPort());
    private final Runnable onHeartbeat;

    ScriptedCoordinator(Runnable onHeartbeat) throws IOException {
        this.onHeartbeat = onHeartbeat;
        Thread.ofPlatform().daemon().start(this::accept);
    }

    KafkaAccess access() {
        return KafkaAccess.of(node.host() + ":" + node.port());
    }

    /** Starts a rebalance. The connection of the next JoinGroup then stays open but silent. */
    void freezeInRebalance() {
        freezeAtJoin.set(true);
    }

    @Override
    public void close() throws IOException {
        server.close();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = server.accept();
                Thread.ofPlatform().daemon().start(() -> serve(client));
            }
        } catch (IOException e) {
            // The test has ended.
        }
    }

    private void serve(Socket client) {
        try (client) {
            client.setTcpNoDelay(true);
            DataInputStream in = new DataInputStream(client.getInputStream());
            DataOutputStream out = new DataOutputStream(client.getOutputStream());
            while (true) {
                var request = RequestHeader.parse(ByteBuffer.wrap(in.readNBytes(in.readInt())));
                ApiMessage response = respond(request);
                if (response instanceof JoinGroupResponseData && freezeAtJoin.getAndSet(false)) {
                    frozen.complete(true);
                    in.transferTo(OutputStream.nullOutputStream());
                    return;
                }
                var header = request.toResponseHeader();
                ByteBuffer frame =
                        RequestUtils.serialize(
                                header.data(),
                                header.headerVersion(),
                                response,
                                request.apiVersion());
                out.writeInt(frame.remaining());
                out.write(Utils.toArray(frame));
            }
        } catch (IOException e) {
            // The client disconnected.
        }
    }

    private ApiMessage respond(RequestHeader request) {
        return switch (request.apiKey()) {
            case API_VERSIONS ->
                    new ApiVersionsResponseData()
                            .setApiKeys(
                                    ApiVersionsResponse.filterApis(
                                            ListenerType.BROKER, false, false));
            case METADATA -> {
                var metadata = new MetadataResponseData();
                metadata.brokers()
                        .add(
                                new MetadataResponseBroker()
                                        .setNodeId(node.id())
                                        .setHost(node.host())
                                        .setPort(node.port()));
                yield metadata;
            }
            case FIND_COORDINATOR ->
                    new FindCoordinatorResponseData()
                            .setCoordinators(
                                    List.of(
                                            FindCoordinatorResponse.prepareCoordinatorResponse(
                                                    Errors.NONE, GROUP, node)));
            case JOIN_GROUP ->
                    new JoinGroupResponseData()
                            .setGenerationId(1)
                            .setMemberId("member")
                            .setLeader("another")
                            .setProtocolName(RangeAssignor.RANGE_ASSIGNOR_NAME);
            case SYNC_GROUP ->
                    new SyncGroupResponseData()
                            .setAssignment(
                                    Utils.toArray(
                                            ConsumerProtocol.serializeAssignment(
                                                    new Assignment(List.of()))));
            case HEARTBEAT -> {
                onHeartbeat.run();
                yield new HeartbeatResponseData()
                        .setErrorCode(
                                (freezeAtJoin.get() ? Errors.REBALANCE_IN_PROGRESS : Errors.NONE)
                                        .code());
            }
            case LEAVE_GROUP -> new LeaveGroupResponseData();
            default -> throw new AssertionError("unexpected request " + request);
        };
    }
}
