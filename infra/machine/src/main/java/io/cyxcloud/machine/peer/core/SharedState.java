package io.cyxcloud.machine.peer.core;

import static java.util.Objects.requireNonNull;

import io.cyxcloud.machine.core.MachineEntry;
import io.cyxcloud.machine.core.MachineState;
import io.cyxcloud.machine.core.PortBlock;
import io.cyxcloud.machine.core.Roster;
import io.cyxcloud.runtime.error.OperatorException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;

/**
 * The state on which all machines must agree, because concurrent changes cannot be merged. Every
 * change is idempotent, so it can be retried if its outcome is unknown. A rejected change throws
 * {@link OperatorException}.
 *
 * @param files the text of the shared files, by relative path
 * @param invitations the unused join tokens
 * @param admissions every machine that ever joined, in order; the first machine has none
 * @param removals the numbers of the machines that no longer count towards a majority
 */
public record SharedState(
        Map<String, String> files,
        List<Invitation> invitations,
        List<Admission> admissions,
        List<Integer> removals) {
    public static final String AUTHORITY = "pki/ca.crt";
    public static final String AUTHORITY_KEY = "pki/ca.key";
    public static final String KEY_FILE = "keys/master.key";
    public static final String CREDENTIALS = "credentials";

    /** The directory of the independent CA that signs only for S3 endpoints and consoles. */
    public static final String ENDPOINT_PKI = "endpoint";

    public static final String ENDPOINT_AUTHORITY = ENDPOINT_PKI + "/ca.crt";

    /** The paths of all shared files. Some exist only after their first use. */
    public static final List<String> FILES =
            List.of(
                    AUTHORITY,
                    AUTHORITY_KEY,
                    "pki/ca.crl",
                    "pki/issued.tsv",
                    ENDPOINT_AUTHORITY,
                    ENDPOINT_PKI + "/ca.key",
                    KEY_FILE,
                    CREDENTIALS);

    /** A ledger holds two states and is limited to 4 MiB. This allows 5,000 key versions. */
    public static final int FILE_CHARS_MAX = 1_500_000;

    public static final int INVITATIONS_MAX = 100;
    public static final int ADMISSIONS_MAX = 500;

    private static final int FIRST_MACHINE = 1;

    /**
     * An unused join token.
     *
     * @param digest the SHA-256 of its secret, in hexadecimal
     * @param expiresAtMs Unix ms
     */
    public record Invitation(String digest, long expiresAtMs) {}

    /** A used join token, with the first roster entry of the machine that used it. */
    public record Admission(String digest, MachineEntry machine) {}

    /** A machine that asks to join. */
    public record Applicant(UUID id, String address, PortBlock ports, int s3Port) {
        public Applicant {
            requireNonNull(id, "id");
            requireNonNull(address, "address");
            requireNonNull(ports, "ports");
        }
    }

    public SharedState {
        if (!FILES.containsAll(files.keySet())) {
            throw new IllegalArgumentException("the shared files are " + FILES);
        }
        files = Collections.unmodifiableSortedMap(new TreeMap<>(files));
        invitations = List.copyOf(invitations);
        admissions = List.copyOf(admissions);
        removals = List.copyOf(Objects.requireNonNullElse(removals, List.of())); // older ledgers
    }

    public static SharedState of(Map<String, String> files) {
        return new SharedState(files, List.of(), List.of(), List.of());
    }

    /** Returns the numbers of the machines that vote on the next change. */
    public List<Integer> voters() {
        return IntStream.rangeClosed(FIRST_MACHINE, FIRST_MACHINE + admissions.size())
                .filter(number -> !removals.contains(number))
                .boxed()
                .toList();
    }

    /** Takes the vote from the machines that a roster lists as removed. */
    public SharedState withRemovals(Roster roster) {
        List<Integer> all = new ArrayList<>(removals);
        voters().stream().filter(number -> isRemoved(roster, number)).forEach(all::add);
        return new SharedState(files, invitations, admissions, all);
    }

    /** Returns a roster that has every admitted machine. */
    public Roster addTo(Roster roster) {
        return roster.merge(
                new Roster(
                        roster.cluster(),
                        roster.log(),
                        admissions.stream().map(Admission::machine).toList(),
                        roster.rules()));
    }

    /** Adds a token, and drops the expired ones. */
    public SharedState invite(Invitation invitation, long nowMs) {
        if (invitations.contains(invitation)) {
            return this;
        }
        List<Invitation> open = new ArrayList<>(invitations);
        open.removeIf(one -> one.expiresAtMs() <= nowMs);
        if (open.size() >= INVITATIONS_MAX) {
            throw new OperatorException(
                    INVITATIONS_MAX
                            + " join tokens are unused: use one, or wait until one expires");
        }
        open.add(invitation);
        return new SharedState(files, open, admissions, removals);
    }

    /**
     * Uses up a token and gives the applicant the next machine number. A machine may repeat this
     * until it has announced a disk, with the same token or a new one.
     */
    public SharedState admit(String digest, Applicant applicant, Roster roster, long nowMs) {
        Optional<MachineEntry> earlier = addTo(roster).machine(applicant.id());
        Optional<Admission> use =
                admissions.stream().filter(one -> one.digest().equals(digest)).findFirst();
        if (use.isPresent()) {
            MachineEntry user = use.get().machine();
            if (!user.id().equals(applicant.id())) {
                throw badToken("has already been used by " + user.name());
            }
            earlier.ifPresent(SharedState::requireUnfinished);
            return this;
        }
        Invitation invitation =
                invitations.stream()
                        .filter(one -> one.digest().equals(digest))
                        .findFirst()
                        .orElseThrow(() -> badToken("has expired or is unknown"));
        if (invitation.expiresAtMs() <= nowMs) {
            throw badToken("has expired");
        }
        earlier.ifPresent(SharedState::requireUnfinished);
        List<Invitation> open = new ArrayList<>(invitations);
        open.remove(invitation);
        List<Admission> admitted = new ArrayList<>(admissions);
        if (earlier.isPresent()) {
            admitted.replaceAll(one ->
                    one.machine().id().equals(applicant.id())
                            ? new Admission(digest, one.machine())
                            : one);
        } else {
            admitted.add(new Admission(digest, entryFor(applicant)));
        }
        return new SharedState(files, open, admitted, removals);
    }

    /**
     * Replaces the files that differ between two versions, unless another change came first.
     *
     * @param before the files from which {@code after} was derived
     */
    public SharedState edit(Map<String, String> before, Map<String, String> after) {
        for (String name :
                List.of(AUTHORITY, AUTHORITY_KEY, ENDPOINT_AUTHORITY, ENDPOINT_PKI + "/ca.key")) {
            if (after.containsKey(name) && !after.get(name).equals(before.get(name))) {
                throw new OperatorException("only 'cyxcloud pki rotate' can replace a CA");
            }
        }
        return replace(before, after, invitations);
    }

    /** Like {@link #edit}, but may change the CAs. A join token ends with the CA that it names. */
    public SharedState rotate(Map<String, String> before, Map<String, String> after) {
        boolean isSame = Objects.equals(files.get(AUTHORITY), after.get(AUTHORITY));
        return replace(before, after, isSame ? invitations : List.of());
    }

    private SharedState replace(
            Map<String, String> before, Map<String, String> after, List<Invitation> open) {
        Map<String, String> next = new TreeMap<>(files);
        after.forEach((name, text) -> {
            if (text.equals(before.get(name)) || text.equals(files.get(name))) {
                return;
            }
            // The files of a CA depend on each other: its key signs the revocation list.
            String group =
                    name.substring(0, name.contains("/") ? name.indexOf('/') : name.length());
            if (FILES.stream()
                    .filter(one -> one.startsWith(group))
                    .anyMatch(one -> !Objects.equals(before.get(one), files.get(one)))) {
                throw new OperatorException(
                        name
                                + " was changed by another command; nothing was changed, so try again");
            }
            next.put(name, text);
        });
        if (next.values().stream().mapToLong(String::length).sum() > FILE_CHARS_MAX) {
            throw new OperatorException(
                    "the shared files would exceed %,d bytes: destroy retired key versions first"
                            .formatted(FILE_CHARS_MAX));
        }
        return new SharedState(next, open, admissions, removals);
    }

    /** Omits the files, which are secret. */
    @Override
    public String toString() {
        return "shared state with " + files.keySet();
    }

    private MachineEntry entryFor(Applicant applicant) {
        if (admissions.size() >= ADMISSIONS_MAX) {
            throw new OperatorException(
                    "the limit of " + ADMISSIONS_MAX + " joins per cluster has been reached");
        }
        return MachineEntry.of(
                FIRST_MACHINE + admissions.size() + 1,
                applicant.id(),
                applicant.address(),
                applicant.ports(),
                applicant.s3Port());
    }

    private static void requireUnfinished(MachineEntry machine) {
        if (machine.state() == MachineState.REMOVED || !machine.disks().isEmpty()) {
            throw new OperatorException(
                    ("this machine has already joined as %s. To join as a new machine, empty its"
                                    + " directories and use a new token")
                            .formatted(machine.name()));
        }
    }

    private static boolean isRemoved(Roster roster, int number) {
        return roster.machine(number)
                .filter(one -> one.state() == MachineState.REMOVED)
                .isPresent();
    }

    private static OperatorException badToken(String reason) {
        return new OperatorException(
                "the join token " + reason + "; create another with 'cyxcloud join-token'");
    }
}
