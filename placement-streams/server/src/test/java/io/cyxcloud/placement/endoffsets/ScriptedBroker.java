package io.cyxcloud.placement.endoffsets;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;

/**
 * A fake broker that serves ListOffsets on a real socket, one connection at a time, with injectable
 * faults.
 */
final class ScriptedBroker implements AutoCloseable {
    /** The end offset of partition p is this value plus p. */
    volatile long end = 100;

    volatile int leaderEpoch = 1;
    volatile Errors error = Errors.NONE;

    /** Transforms each response frame before it is sent. */
    volatile UnaryOperator<byte[]> responseFilter = frame -> frame;

    final AtomicInteger requestCount = new AtomicInteger();
    private final ServerSocket server;
    private final int id;

    ScriptedBroker(int id) {
        this.id = id;
        try {
            server = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread.ofPlatform().daemon().start(this::serve);
    }

    Node node() {
        return new Node(id, server.getInetAddress().getHostAddress(), server.getLocalPort());
    }

    void stopResponding() {
        responseFilter = _ -> new byte[0];
    }

    @Override
    public void close() throws IOException {
        server.close();
    }

    private void serve() {
        while (!server.isClosed()) {
            try (Socket client = server.accept()) {
                DataInputStream in = new DataInputStream(client.getInputStream());
                while (true) {
                    byte[] frame = respond(ByteBuffer.wrap(in.readNBytes(in.readInt())));
                    requestCount.incrementAndGet();
                    client.getOutputStream().write(responseFilter.apply(frame));
                }
            } catch (IOException e) {
                // The client disconnected and may reconnect.
            }
        }
    }

    private Errors errorFor(int requestedEpoch) {
        if (error != Errors.NONE || requestedEpoch < 0 || requestedEpoch == leaderEpoch) {
            return error;
        }
        return requestedEpoch > leaderEpoch
                ? Errors.UNKNOWN_LEADER_EPOCH
                : Errors.FENCED_LEADER_EPOCH;
    }

    private byte[] respond(ByteBuffer request) {
        RequestHeader header = RequestHeader.parse(request);
        var response = new ListOffsetsResponseData();
        for (var topic :
                ListOffsetsRequest.parse(new ByteBufferAccessor(request), header.apiVersion())
                        .topics()) {
            var ofTopic =
                    new ListOffsetsResponseData.ListOffsetsTopicResponse().setName(topic.name());
            for (var requested : topic.partitions()) {
                ofTopic.partitions()
                        .add(
                                new ListOffsetsPartitionResponse()
                                        .setPartitionIndex(requested.partitionIndex())
                                        .setErrorCode(
                                                errorFor(requested.currentLeaderEpoch()).code())
                                        .setLeaderEpoch(leaderEpoch)
                                        .setOffset(end + requested.partitionIndex()));
            }
            response.topics().add(ofTopic);
        }
        var responseHeader = header.toResponseHeader();
        ByteBuffer body =
                RequestUtils.serialize(
                        responseHeader.data(),
                        responseHeader.headerVersion(),
                        response,
                        header.apiVersion());
        return ByteBuffer.allocate(Integer.BYTES + body.remaining())
                .putInt(body.remaining())
                .put(body)
                .array();
    }
}
