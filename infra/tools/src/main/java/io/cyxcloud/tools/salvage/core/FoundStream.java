package io.cyxcloud.tools.salvage.core;

import io.cyxcloud.events.object.StreamLabel;
import io.cyxcloud.events.value.StreamManifest;

/** A stream whose chunks are all present, with its label. */
public record FoundStream(StreamManifest manifest, StreamLabel label) {}
