package io.cyxcloud.billing.settlement;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.cyxcloud.billing.settlement.solana.SolanaRpc;
import io.cyxcloud.events.json.Json;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import software.sava.core.encoding.Base58;

/**
 * A fake Solana chain with the rules that payments depend on. It parses transactions from the
 * specification, independently of the library that builds them, and verifies signatures with the
 * JDK. Each RPC call advances one block. A sent transaction may arrive in a later block, twice or
 * never.
 */
public final class TestChain implements SolanaRpc {
    private static final int VALID_BLOCKS = 8;
    private static final int FINAL_BLOCKS = 3;
    private static final int SIGNATURE_BYTES = 64;
    private static final int KEY_BYTES = 32;
    private static final byte[] KEY_PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");
    private static final String MEMO = "MemoSq4gqABAXKb96qnH8TysNcWxMyWCqXgDLGmfcHr";

    record ParsedTransaction(
            String signature, long blockHeight, Map<String, Long> transfers, String memo) {}

    private record Pending(ParsedTransaction transaction, long height) {}

    private final Random random;
    private final Runnable interruption;
    private final List<Pending> pending = new ArrayList<>();
    private final Map<String, ParsedTransaction> known = new HashMap<>();
    private final Map<String, Long> includedAt = new HashMap<>();
    private long height = 100;

    public final Map<String, Long> balances = new HashMap<>();
    final List<String> memos = new ArrayList<>();

    /**
     * Creates a chain.
     *
     * @param interruption runs before and after each RPC call
     */
    public TestChain(Random random, Runnable interruption) {
        this.random = random;
        this.interruption = interruption;
    }

    @Override
    public JsonNode call(String method, List<?> parameters) throws IOException {
        interruption.run();
        advance(1);
        JsonNode response = respond(method, parameters);
        interruption.run();
        return response;
    }

    void advance(int blocks) {
        for (int i = 0; i < blocks; i++) {
            height++;
            pending.stream().filter(one -> one.height == height).forEach(this::take);
        }
    }

    private void take(Pending one) {
        ParsedTransaction transaction = one.transaction;
        boolean recent = height <= transaction.blockHeight + VALID_BLOCKS;
        if (recent && includedAt.putIfAbsent(transaction.signature, height) == null) {
            transaction.transfers.forEach((to, amount) -> balances.merge(to, amount, Long::sum));
            memos.add(transaction.memo);
        }
    }

    private JsonNode respond(String method, List<?> parameters) throws IOException {
        ObjectNode out = Json.MAPPER.createObjectNode();
        out.putObject("context").put("slot", height);
        long finalHeight = height - FINAL_BLOCKS;
        switch (method) {
            case "getLatestBlockhash" ->
                    out.putObject("value")
                            .put("blockhash", hash(finalHeight))
                            .put("lastValidBlockHeight", finalHeight + VALID_BLOCKS);
            case "getEpochInfo" ->
                    out.put("blockHeight", finalHeight).put("absoluteSlot", finalHeight);
            case "getFirstAvailableBlock" -> {
                return out.numberNode(0);
            }
            case "getSignatureStatuses" -> {
                Long at = includedAt.get(((List<?>) parameters.getFirst()).getFirst().toString());
                var statuses = out.putArray("value");
                if (at == null) {
                    statuses.addNull();
                } else {
                    statuses.addObject()
                            .put(
                                    "confirmationStatus",
                                    at <= finalHeight ? "finalized" : "processed")
                            .putNull("err");
                }
            }
            case "sendTransaction" -> {
                String content = (String) parameters.getFirst();
                ParsedTransaction read = known.get(content);
                if (read == null) {
                    read = read(Base64.getDecoder().decode(content));
                    known.put(content, read);
                }
                for (int copies = random.nextInt(3); copies > 0; copies--) {
                    pending.add(new Pending(read, height + 1 + random.nextInt(VALID_BLOCKS)));
                }
                return out.textNode(read.signature);
            }
            default -> throw new AssertionError(method);
        }
        return out;
    }

    /** Returns a block hash that encodes the block's height. */
    private static String hash(long height) {
        return Base58.encode(ByteBuffer.allocate(KEY_BYTES).putLong(height).array());
    }

    /** Parses a transaction whose first account signs and pays. */
    static ParsedTransaction read(byte[] bytes) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        require(in.get() == 1, "one signature");
        byte[] signature = take(in, SIGNATURE_BYTES);
        int messageAt = in.position();
        require(in.get() == 1 && in.get() == 0, "one writable signer");
        int readOnly = in.get();
        List<byte[]> accounts = new ArrayList<>();
        for (int remaining = in.get(); remaining > 0; remaining--) {
            accounts.add(take(in, KEY_BYTES));
        }
        // Big-endian, as written by hash().
        long blockHeight = ByteBuffer.wrap(take(in, KEY_BYTES)).getLong();
        Map<String, Long> transfers = new HashMap<>();
        String memo = "";
        for (int remaining = in.get(); remaining > 0; remaining--) {
            String program = Base58.encode(accounts.get(in.get()));
            byte[] used = take(in, in.get());
            byte[] data = take(in, in.get());
            if (program.equals(MEMO)) {
                memo = new String(data, StandardCharsets.UTF_8);
                continue;
            }
            ByteBuffer numbers = ByteBuffer.wrap(data).order(ByteOrder.LITTLE_ENDIAN);
            require(program.equals("1".repeat(KEY_BYTES)), "the system program");
            require(numbers.getInt() == 2 && used.length == 2 && used[0] == 0, "a transfer");
            require(used[1] < accounts.size() - readOnly, "a writable recipient");
            transfers.merge(Base58.encode(accounts.get(used[1])), numbers.getLong(), Long::sum);
        }
        require(!in.hasRemaining(), "no trailing bytes");
        verify(accounts.getFirst(), signature, bytes, messageAt);
        return new ParsedTransaction(Base58.encode(signature), blockHeight, transfers, memo);
    }

    private static void verify(byte[] key, byte[] signature, byte[] bytes, int messageAt)
            throws IOException {
        byte[] encoded =
                ByteBuffer.allocate(KEY_PREFIX.length + KEY_BYTES).put(KEY_PREFIX).put(key).array();
        try {
            Signature ed25519 = Signature.getInstance("Ed25519");
            ed25519.initVerify(
                    KeyFactory.getInstance("Ed25519")
                            .generatePublic(new X509EncodedKeySpec(encoded)));
            ed25519.update(bytes, messageAt, bytes.length - messageAt);
            require(ed25519.verify(signature), "a signature of the first account");
        } catch (GeneralSecurityException e) {
            throw new IOException(e);
        }
    }

    private static byte[] take(ByteBuffer in, int count) {
        byte[] bytes = new byte[count];
        in.get(bytes);
        return bytes;
    }

    private static void require(boolean condition, String expectation) throws IOException {
        if (!condition) {
            throw new IOException("expected " + expectation);
        }
    }
}
