package io.cyxcloud.machine.peer;

import io.cyxcloud.events.json.Json;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/**
 * One message of the peer API: a label (modified UTF-8 with a 2-byte length), a 4-byte length and
 * JSON. A request's label names a {@link PeerCall}. A response's is one of the constants, and
 * except for {@link #OK} its JSON is an error message.
 */
record PeerFrame(String label, String json) {
    static final String OK = "ok";

    /** Repeating the request will not help. */
    static final String REJECTED = "rejected";

    /** The request may succeed later, or may have taken effect. */
    static final String UNAVAILABLE = "unavailable";

    /** The caller has been removed from the cluster. */
    static final String REMOVED = "removed";

    static final int SIZE_BYTES_MAX = 8 << 20;

    static PeerFrame of(String label, Object content) throws IOException {
        return new PeerFrame(label, Json.MAPPER.writeValueAsString(content));
    }

    static PeerFrame read(Socket socket, int sizeBytesMax) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        String label = in.readUTF();
        int size = in.readInt();
        if (size < 0 || size > sizeBytesMax) {
            throw new IOException("a message of " + size + " bytes is too large");
        }
        byte[] json = new byte[size];
        in.readFully(json);
        return new PeerFrame(label, new String(json, StandardCharsets.UTF_8));
    }

    void write(Socket socket) throws IOException {
        byte[] bytes = json.getBytes(StandardCharsets.UTF_8);
        DataOutputStream out =
                new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        out.writeUTF(label);
        out.writeInt(bytes.length);
        out.write(bytes);
        out.flush();
    }

    <T> T content(Class<T> type) throws IOException {
        T content = Json.STORED.readValue(json, type);
        if (content == null) {
            throw new IOException("the message '" + label + "' is empty");
        }
        return content;
    }

    /** Omits the content, which may be secret. */
    @Override
    public String toString() {
        return label;
    }
}
