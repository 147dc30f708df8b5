package io.cyxcloud.billing.settlement.solana;

import com.fasterxml.jackson.databind.JsonNode;
import io.cyxcloud.billing.settlement.PaymentLedger;
import io.cyxcloud.events.settlement.SignedPayment;
import io.cyxcloud.events.settlement.Transfer;
import io.cyxcloud.events.value.Bytes;
import io.cyxcloud.runtime.error.OperatorException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import software.sava.core.accounts.PublicKey;
import software.sava.core.accounts.Signer;
import software.sava.core.accounts.meta.AccountMeta;
import software.sava.core.tx.Instruction;
import software.sava.core.tx.Transaction;

/**
 * Pays in lamports, with one transaction per batch that holds a transfer for each wallet and a
 * memo. A transaction is identified by its signature. It takes effect at most once, and only while
 * its block hash is recent. Not thread-safe.
 */
public final class SolanaLedger implements PaymentLedger {
    /** A transaction is limited to 1,232 bytes; 20 transfers and the memo take 1,206. */
    public static final int TRANSFERS_MAX = 20;

    private static final PublicKey SYSTEM =
            PublicKey.fromBase58Encoded("11111111111111111111111111111111");
    private static final PublicKey MEMO =
            PublicKey.fromBase58Encoded("MemoSq4gqABAXKb96qnH8TysNcWxMyWCqXgDLGmfcHr");

    /** The system program's instruction index for a transfer. */
    private static final int TRANSFER = 2;

    private static final Map<String, Object> FINAL = Map.of("commitment", "finalized");

    /** The number of consecutive RPC failures after which the run fails. */
    private static final int FAILURES_MAX = 30;

    private final SolanaRpc rpc;
    private final Signer payer;
    private final Duration pollInterval;
    private int failureCount;

    /**
     * Creates a ledger.
     *
     * @param payer the account that funds the payments and fees
     */
    public SolanaLedger(SolanaRpc rpc, Signer payer, Duration pollInterval) {
        this.rpc = rpc;
        this.payer = payer;
        this.pollInterval = pollInterval;
    }

    @Override
    public SignedPayment sign(String memo, List<Transfer> transfers) throws InterruptedException {
        List<Instruction> instructions = new ArrayList<>();
        transfers.forEach(transfer -> instructions.add(instruction(transfer)));
        instructions.add(
                Instruction.createInstruction(
                        MEMO, List.of(), memo.getBytes(StandardCharsets.UTF_8)));
        Transaction transaction = Transaction.createTx(payer.publicKey(), instructions);
        if (transaction.exceedsSizeLimit()) {
            throw new IllegalArgumentException(
                    transfers.size() + " transfers are too many for a transaction");
        }
        JsonNode latest = callWithRetries("getLatestBlockhash", List.of(FINAL));
        transaction.sign(latest.at("/value/blockhash").asText(), payer);
        return new SignedPayment(
                transaction.getBase58Id(),
                Bytes.copyOf(transaction.serialized()),
                latest.at("/context/slot").asLong(),
                latest.at("/value/lastValidBlockHeight").asLong());
    }

    private Instruction instruction(Transfer transfer) {
        byte[] data =
                ByteBuffer.allocate(Integer.BYTES + Long.BYTES)
                        .order(ByteOrder.LITTLE_ENDIAN)
                        .putInt(TRANSFER)
                        .putLong(transfer.amount())
                        .array();
        return Instruction.createInstruction(
                SYSTEM,
                List.of(
                        AccountMeta.createWritableSigner(payer.publicKey()),
                        AccountMeta.createWrite(PublicKey.fromBase58Encoded(transfer.wallet()))),
                data);
    }

    @Override
    public Outcome settle(SignedPayment payment) throws InterruptedException {
        String rejection = "the transaction expired before a block included it";
        while (true) {
            // Read the epoch before the status. A transaction that is still unknown after its last
            // valid block is final can never take effect.
            JsonNode epoch = callWithRetries("getEpochInfo", List.of(FINAL));
            Optional<Outcome> known = outcome(payment, epoch, rejection);
            if (known.isPresent()) {
                return known.get();
            }
            if (height(epoch) <= payment.validUntil()) {
                rejection = send(payment).orElse(rejection);
            }
            Thread.sleep(pollInterval);
        }
    }

    private Optional<Outcome> outcome(SignedPayment payment, JsonNode epoch, String rejection)
            throws InterruptedException {
        JsonNode statuses =
                callWithRetries(
                        "getSignatureStatuses",
                        List.of(
                                List.of(payment.reference()),
                                Map.of("searchTransactionHistory", true)));
        JsonNode status = statuses.at("/value/0");
        if (status.isObject()) {
            if (!status.path("confirmationStatus").asText().equals("finalized")) {
                return Optional.empty();
            }
            return Optional.of(
                    status.hasNonNull("err")
                            ? new Outcome.Voided("the transaction failed: " + status.get("err"))
                            : new Outcome.Settled());
        }
        boolean hasExpired =
                height(epoch) > payment.validUntil()
                        && statuses.at("/context/slot").asLong()
                                >= epoch.path("absoluteSlot").asLong();
        if (!hasExpired) {
            return Optional.empty();
        }
        requireHistory(payment);
        return Optional.of(new Outcome.Voided(rejection));
    }

    /**
     * Checks that the RPC node's history covers the payment. Otherwise a pruned payment would look
     * like one that never took effect.
     */
    private void requireHistory(SignedPayment payment) throws InterruptedException {
        long first = callWithRetries("getFirstAvailableBlock", List.of()).asLong();
        if (first > payment.signedAt()) {
            throw new OperatorException(
                    "the Solana node's history starts at block %d, but payment %s was signed at %d; use an RPC node with a longer history"
                            .formatted(first, payment.reference(), payment.signedAt()));
        }
    }

    /** Sends the transaction and returns the error, if the node rejects it. */
    private Optional<String> send(SignedPayment payment) throws InterruptedException {
        String content = Base64.getEncoder().encodeToString(payment.content().toArray());
        try {
            rpc.call(
                    "sendTransaction",
                    List.of(
                            content,
                            Map.of("encoding", "base64", "preflightCommitment", "confirmed")));
            return Optional.empty();
        } catch (IOException e) {
            // The next status check determines the outcome.
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private static long height(JsonNode epoch) {
        return epoch.path("blockHeight").asLong();
    }

    private JsonNode callWithRetries(String method, List<?> parameters)
            throws InterruptedException {
        while (true) {
            try {
                JsonNode response = rpc.call(method, parameters);
                failureCount = 0;
                return response;
            } catch (IOException e) {
                failureCount++;
                if (failureCount == FAILURES_MAX) {
                    throw new OperatorException(
                            "the Solana RPC node is unavailable; run the command again to resume: "
                                    + e.getMessage(),
                            e);
                }
                Thread.sleep(pollInterval);
            }
        }
    }
}
