// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0

package io.mortise.kernel.cluster.member;

import static java.util.Objects.requireNonNull;

import io.mortise.kernel.cluster.group.MemberId;
import io.mortise.kernel.config.MetadataConfig.Peer;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.runtime.FileLayer;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * The members as this node knows them from its files, its configuration and other nodes. An address
 * in {@code cluster.peers} overrides a stored one. Thread-safe; only the methods that declare an
 * {@link IOException} block, and one thread at a time calls those.
 */
public final class KnownMembers {
    private static final UUID NO_GROUP = new UUID(0, 0);

    private final List<Peer> configured;
    private final MemberStore store;
    private final Member self;

    /**
     * The newest committed roster, which is another group's at most until this node has entered
     * one.
     */
    private volatile @Nullable Roster newest;

    private volatile Roster current;
    private volatile boolean superseded;
    private long savedVersion;

    private KnownMembers(List<Peer> configured, int nodeId, boolean standby, MemberStore store)
            throws IOException {
        this.configured = configured;
        this.store = store;
        this.self =
                Member.of(
                        requireNonNull(configured(nodeId)),
                        store.directoryId(),
                        standby ? Membership.STANDBY : Membership.JOINING);
        this.superseded = store.isSuperseded();
        Roster stored = hasEntered() ? store.readRoster() : null;
        if (stored != null && stored.group().equals(MemberId.groupOf(founders()))) {
            this.newest = stored;
            this.savedVersion = stored.version();
        }
        this.current = resolve();
        if (hasEntered() && !isRemoved() && isStandby() != standby && !hasSwitchedRole()) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    (standby
                                    ? "this data directory belongs to a member, but roles is"
                                            + " [standby]"
                                    : "this data directory belongs to a standby, but roles is not"
                                            + " [standby]")
                            + ". To change a node's role, remove it from the cluster and start it"
                            + " empty; to let a standby serve, see 'mortise cluster promote"
                            + " --help'");
        }
    }

    /** Returns true if a promotion has given this node its role. */
    private boolean hasSwitchedRole() {
        return isStandby()
                ? current.demotes(self)
                : current.predecessor() != null && founders().equals(Set.of(self.id()));
    }

    /**
     * Reads this node's identity and members, and stores a new identity if it has none.
     *
     * @param standby true if the node has the role {@code standby}
     * @param files the existing directory {@code cluster} of the data directory
     * @throws RefusedException if a file is damaged or contradicts the configuration
     */
    public static KnownMembers open(
            List<Peer> configured,
            int nodeId,
            boolean standby,
            FileLayer files,
            RandomGenerator random)
            throws IOException {
        return new KnownMembers(
                configured, nodeId, standby, MemberStore.open(files, nodeId, random));
    }

    /** Returns this node, which counts as joining or as a standby while no roster has it. */
    public Member self() {
        Member listed = current.find(self.nodeId());
        return listed != null && listed.id().equals(self.id()) ? listed : self;
    }

    public boolean isStandby() {
        return self().membership() == Membership.STANDBY;
    }

    /** Returns true if this node has learnt that a standby of its cluster was promoted. */
    public boolean isSuperseded() {
        return superseded;
    }

    void markSuperseded() throws IOException {
        store.markSuperseded();
        superseded = true;
    }

    /** Returns true once this directory has founded a cluster or has been admitted to one. */
    public boolean hasEntered() {
        return !store.members().isEmpty();
    }

    /** Returns true if this directory was a member, and has been removed or replaced. */
    public boolean isRemoved() {
        return !current.contains(self.id());
    }

    /**
     * Returns the founders, who identify the group, or none until this node {@link #hasEntered}.
     */
    public Set<MemberId> founders() {
        return ids(store.members());
    }

    static Set<MemberId> ids(Map<Integer, String> directories) {
        return directories.entrySet().stream()
                .map(it -> new MemberId(it.getKey(), it.getValue()))
                .collect(Collectors.toUnmodifiableSet());
    }

    Map<Integer, String> foundingDirectories() {
        return store.members();
    }

    /** Returns the members, or the nodes that this one expects until it {@link #hasEntered}. */
    public Roster roster() {
        return current;
    }

    /** Returns the roster as it was committed, or null if this node has none of its group. */
    public @Nullable Roster committed() {
        return hasEntered() ? newest : null;
    }

    /** Returns the address of every listed and of every configured node, by node id. */
    public Map<Integer, Peer> addresses() {
        Map<Integer, Peer> all = new TreeMap<>();
        current.nodes().forEach(it -> all.put(it.nodeId(), it.peer()));
        configured.stream().filter(it -> !current.precedes(it)).forEach(it -> all.put(it.id(), it));
        return all;
    }

    /** Adopts a committed roster, unless it is older or another group's. */
    public synchronized void learn(Roster roster) {
        Roster known = newest;
        if ((known == null || roster.version() > known.version())
                && (!hasEntered() || roster.group().equals(MemberId.groupOf(founders())))) {
            newest = roster;
            current = resolve();
        }
    }

    /** Makes the directory of a promoted standby the only member of a new group. May block. */
    public void succeed(Predecessor predecessor) throws IOException {
        // A node of the earlier cluster adopts the roster with the higher version.
        enter(
                Map.of(self.nodeId(), self.directoryId()),
                new Roster(
                        MemberId.groupOf(Set.of(self.id())),
                        predecessor.version() + 1,
                        List.of(self.with(Membership.VOTER)),
                        List.of(),
                        null,
                        predecessor));
    }

    /** Makes this directory a member of a group for good. */
    void enter(Map<Integer, String> founders, @Nullable Roster roster) throws IOException {
        if (roster != null) {
            store.storeRoster(roster);
            savedVersion = roster.version();
        }
        store.storeMembers(founders);
        synchronized (this) {
            newest = roster;
            current = resolve();
        }
    }

    /** Stores the newest roster, and returns true if it shows that this node {@link #isRemoved}. */
    boolean save() throws IOException {
        Roster roster = committed();
        if (roster == null) {
            return false;
        }
        if (roster.version() > savedVersion) {
            store.storeRoster(roster);
            savedVersion = roster.version();
        }
        boolean removed = !roster.contains(self.id());
        if (removed) {
            store.markRemoved();
        }
        return removed;
    }

    private Roster resolve() {
        Roster known = newest;
        if (known == null && hasEntered()) {
            return new Roster(
                    MemberId.groupOf(founders()),
                    0,
                    founders().stream().map(this::founder).toList());
        }
        if (known == null) {
            return new Roster(
                            NO_GROUP,
                            0,
                            configured.stream()
                                    .map(it -> Member.of(it, "", Membership.VOTER))
                                    .toList())
                    .with(self.membership().isJoining() ? self.with(Membership.VOTER) : self);
        }
        Roster resolved = known.map(it -> atConfiguredAddress(it, known));
        return hasEntered()
                ? resolved
                : resolved.with(known.demotes(self) ? self.with(Membership.STANDBY) : self);
    }

    private Member founder(MemberId id) {
        Peer peer = configured(id.nodeId());
        if (peer == null) {
            throw new RefusedException(
                    Reason.INVALID_CONFIG,
                    "cluster.peers lacks node %d, which is a member: list it until 'mortise cluster remove %<d' has removed it"
                            .formatted(id.nodeId()));
        }
        return Member.of(peer, id.directoryId(), Membership.VOTER);
    }

    private Member atConfiguredAddress(Member member, Roster roster) {
        Peer peer = configured(member.nodeId());
        return peer == null || roster.precedes(peer)
                ? member
                : Member.of(peer, member.directoryId(), member.membership());
    }

    private @Nullable Peer configured(int nodeId) {
        return configured.stream().filter(it -> it.id() == nodeId).findFirst().orElse(null);
    }
}
