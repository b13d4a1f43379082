// Copyright 2026 the Mortise authors
// SPDX-License-Identifier: Apache-2.0
package io.mortise.kernel.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mortise.kernel.config.UsersFile;
import io.mortise.kernel.metadata.Metadata;
import io.mortise.kernel.metadata.Metadata.Change;
import io.mortise.kernel.metadata.MetadataImage;
import io.mortise.kernel.metadata.MetadataImage.UserKey;
import io.mortise.kernel.metadata.MetadataRecord;
import io.mortise.kernel.metadata.MetadataRecord.UserPut;
import io.mortise.kernel.runtime.Stages;
import io.mortise.spi.Reason;
import io.mortise.spi.RefusedException;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.StoredCredential;
import io.mortise.spi.security.UserStore.StoredUser;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Keeps a user's password out of its signing secret, which is stored unhashed. Thread-safe.
 *
 * <p>The comparison is a slow hash, which must not run on the metadata thread. A command that would
 * store both a password and a signing secret therefore commits nothing at first. It is repeated
 * once the credential has been checked, and commits only that credential.
 */
public final class SigningSecretGuard {
    private final Metadata metadata;
    private final AuthenticatorChain chain;

    /** Not the queue of the logins, because a login that replaces a hash waits for this check. */
    private final CpuTaskQueue checks;

    SigningSecretGuard(Metadata metadata, AuthenticatorChain chain, Executor busy) {
        this.metadata = metadata;
        this.chain = chain;
        this.checks = new CpuTaskQueue(busy, 1);
    }

    /** Returns the refusal of a signing secret that equals the password. */
    public static RefusedException refusal(String user) {
        return new RefusedException(
                Reason.INVALID_REQUEST,
                "the signing secret of user '%s' must differ from the password, because it is stored unhashed"
                        .formatted(user));
    }

    /** Throws the {@link #refusal} for a credential that needs it. Can take as long as a login. */
    public void check(String user, StoredCredential credential) {
        if (hasBoth(credential) && checks.call(() -> signsWithPassword(credential))) {
            throw refusal(user);
        }
    }

    /** Commits a decision, unless it gives a user a credential that {@link #check} refuses. */
    CompletionStage<Void> commit(Metadata.Decision<Void> decision) {
        var done = new CompletableFuture<Void>();
        var _ =
                attempt(decision, List.of())
                        .thenCompose(
                                it ->
                                        it.isEmpty()
                                                ? CompletableFuture.completedStage(it)
                                                : checked(it)
                                                        .thenCompose(_ -> attempt(decision, it)))
                        .whenComplete(
                                (unchecked, failure) -> {
                                    if (failure != null) {
                                        done.completeExceptionally(Stages.cause(failure));
                                    } else if (unchecked.isEmpty()) {
                                        done.complete(null);
                                    } else {
                                        done.completeExceptionally(conflict(unchecked.getFirst()));
                                    }
                                });
        return done;
    }

    private static RefusedException conflict(UserPut user) {
        return new RefusedException(
                Reason.BUSY,
                "another request has just changed user '%s'; try again".formatted(user.name()));
    }

    /** Returns the users that need a check. The decision is committed only if there are none. */
    private CompletionStage<List<UserPut>> attempt(
            Metadata.Decision<Void> decision, List<UserPut> checked) {
        return metadata.change(
                image -> {
                    List<MetadataRecord> records = decision.decide(image).records();
                    List<UserPut> unchecked =
                            records.stream()
                                    .filter(UserPut.class::isInstance)
                                    .map(UserPut.class::cast)
                                    .filter(it -> !checked.contains(it) && needsCheck(image, it))
                                    .toList();
                    return new Change<>(unchecked.isEmpty() ? records : List.of(), unchecked);
                });
    }

    private static boolean needsCheck(MetadataImage image, UserPut put) {
        StoredUser stored = image.users().find(new UserKey(new TenantId(put.tenant()), put.name()));
        return hasBoth(StoredCredential.parse(put.credential()))
                && (stored == null || !stored.credential().equals(put.credential()));
    }

    private CompletionStage<Void> checked(List<UserPut> users) {
        return CompletableFuture.runAsync(
                () -> {
                    for (UserPut user : users) {
                        if (signsWithPassword(StoredCredential.parse(user.credential()))) {
                            throw refusal(user.name());
                        }
                    }
                },
                task -> checks.execute(0, task));
    }

    private static boolean hasBoth(StoredCredential credential) {
        return credential.signingSecret() != null && !SecretComparison.lacksPassword(credential);
    }

    private boolean signsWithPassword(StoredCredential credential) {
        byte[] secret = Objects.requireNonNull(credential.signingSecret()).getBytes(UTF_8);
        return signsWithScramPassword(credential)
                || (!credential.hash().isEmpty() && chain.isPasswordOf(secret, credential.hash()));
    }

    /** Returns true if the signing secret is the password of one of the SCRAM keys. */
    public static boolean signsWithScramPassword(StoredCredential credential) {
        String secret = credential.signingSecret();
        return secret != null
                && credential.scram().stream()
                        .anyMatch(it -> it.matchesPassword(secret.getBytes(UTF_8)));
    }

    /**
     * Checks the credentials of users.yaml while no authenticator runs, and throws the {@link
     * #refusal} for one that needs it.
     *
     * @return a sentence for each user who has only a hash, which only an authenticator can compare
     */
    public static List<String> checkBeforeStart(UsersFile file) {
        List<String> notes = new ArrayList<>();
        for (UsersFile.NewUser user : file.users()) {
            String text = user.credential();
            if (text == null) {
                continue;
            }
            StoredCredential credential =
                    StoredCredential.parse(text)
                            .withSigningSecret(UsersFileDifferences.signingSecret(user));
            if (signsWithScramPassword(credential)) {
                throw refusal(user.name());
            } else if (hasBoth(credential) && credential.scram().isEmpty()) {
                notes.add(
                        "the hash of user '%s' in users.yaml is compared with its signing secret only at the start, which fails if that secret is the password"
                                .formatted(user.name()));
            }
        }
        return notes;
    }
}
