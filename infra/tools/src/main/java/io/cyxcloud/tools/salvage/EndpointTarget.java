package io.cyxcloud.tools.salvage;

import io.cyxcloud.events.object.AttributePath;
import io.cyxcloud.events.object.ObjectAttributes;
import io.cyxcloud.events.object.StreamOrigin;
import io.cyxcloud.runtime.scratch.Scratch;
import io.cyxcloud.tools.salvage.core.FoundVersion;
import io.cyxcloud.tools.transfer.S3Endpoint;
import io.cyxcloud.tools.transfer.TransferLocation.Remote;
import io.cyxcloud.tools.transfer.Transfers;
import java.nio.file.Path;
import java.util.Collection;

/** Restores salvaged objects into new buckets at an S3 endpoint. */
public final class EndpointTarget implements SalvageTarget, AutoCloseable {
    private final S3Endpoint endpoint;
    private final Transfers transfers;
    private final boolean versioned;
    private final Scratch scratch = new Scratch();

    /**
     * Creates a target that takes ownership of the endpoint.
     *
     * @param versioned whether to enable versioning on the buckets
     */
    public EndpointTarget(S3Endpoint endpoint, boolean versioned) {
        this.endpoint = endpoint;
        this.transfers = new Transfers(endpoint);
        this.versioned = versioned;
    }

    @Override
    public void begin(Collection<String> buckets) {
        for (String bucket : buckets) {
            endpoint.createBucket(bucket);
            if (versioned) {
                endpoint.enableVersioning(bucket);
            }
        }
    }

    @Override
    public void store(FoundVersion version, Path file) {
        StreamOrigin origin = version.origin();
        transfers.upload(
                file,
                new Remote(origin.bucket(), origin.key()),
                AttributePath.SALVAGE.carry(origin.attributes(), ObjectAttributes.DEFAULT));
    }

    @Override
    public Path scratch() {
        return scratch.directory();
    }

    @Override
    public void close() {
        endpoint.close();
        scratch.close();
    }
}
