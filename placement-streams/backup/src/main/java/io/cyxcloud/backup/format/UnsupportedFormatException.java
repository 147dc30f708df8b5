package io.cyxcloud.backup.format;

import java.io.IOException;

/** A backup has a format that this version cannot read. It must not be skipped or replaced. */
public final class UnsupportedFormatException extends IOException {
    UnsupportedFormatException(String message) {
        super(message);
    }
}
