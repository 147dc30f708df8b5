package io.cyxcloud.s3.http;

import java.io.IOException;

/** Signals that the client connection is closed, so no response can be sent. */
final class ClientGoneException extends IOException {
    private static final long serialVersionUID = 1L;

    ClientGoneException(Throwable cause) {
        super("the client disconnected", cause);
    }

    ClientGoneException(String message) {
        super(message);
    }
}
