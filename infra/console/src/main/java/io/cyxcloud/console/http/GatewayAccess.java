package io.cyxcloud.console.http;

import io.cyxcloud.s3.proxy.ReportedClients;
import java.net.URI;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * How the console reaches a gateway.
 *
 * @param url has no path
 * @param certificate the file of the gateway's certificate, if the console has it
 */
public record GatewayAccess(
        URI url, @Nullable Path certificate, String region, ReportedClients clients) {}
