package io.cyxcloud.events.settlement;

/**
 * An amount paid to one wallet.
 *
 * @param wallet recipient's address on the ledger
 * @param amount amount in the ledger's smallest unit; on Solana, lamports
 */
public record Transfer(String wallet, long amount) {}
