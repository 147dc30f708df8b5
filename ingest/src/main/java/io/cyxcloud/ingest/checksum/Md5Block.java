package io.cyxcloud.ingest.checksum;

import io.cyxcloud.ingest.checksum.core.Md5Lanes;
import io.cyxcloud.ingest.checksum.core.Md5State;

/**
 * The next bytes of a message, submitted for hashing. The group's lock guards the phase. The thread
 * that sets it to {@link Phase#RUNNING} owns the state and the bytes until the pass ends.
 */
final class Md5Block {
    enum Phase {
        WAITING,
        RUNNING,
        DONE,
        FAILED
    }

    final Md5State state;
    final byte[] bytes;
    Phase phase = Phase.WAITING;

    Md5Block(Md5State state, byte[] bytes) {
        this.state = state;
        this.bytes = bytes;
    }

    Md5Lanes.Run run() {
        return new Md5Lanes.Run(state, bytes, 0, bytes.length / Md5State.BLOCK_SIZE_BYTES);
    }
}
