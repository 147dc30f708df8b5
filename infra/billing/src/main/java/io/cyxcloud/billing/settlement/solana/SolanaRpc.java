package io.cyxcloud.billing.settlement.solana;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;

/** A client of a Solana node's JSON-RPC API. */
public interface SolanaRpc {
    /**
     * Calls a method and returns its result.
     *
     * @throws IOException if the node returns an error or does not respond; the call may still have
     *     taken effect
     */
    JsonNode call(String method, List<?> parameters) throws IOException, InterruptedException;
}
