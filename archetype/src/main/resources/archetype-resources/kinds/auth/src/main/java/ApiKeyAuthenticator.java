package ${package};

import io.mortise.spi.Reason;
import io.mortise.spi.Refusal;
import io.mortise.spi.TenantId;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.Credentials;
import io.mortise.spi.security.Principal;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Map;

/**
 * Authenticates clients by API key: the user name is the name of the key, and the password is the
 * key itself. API keys are long and random, so a single fast hash is sufficient. Passwords chosen
 * by people would need a slow hash.
 */
final class ApiKeyAuthenticator implements Authenticator {
    private final Map<String, byte[]> hashes;

    ApiKeyAuthenticator(Map<String, byte[]> hashes) {
        this.hashes = Map.copyOf(hashes);
    }

    /** Returns false, because one SHA-256 hash is too fast to need a dedicated thread. */
    @Override
    public boolean isExpensive(Credentials credentials) {
        return false;
    }

    /** Checks the key. For an unknown name it abstains, so that the next authenticator decides. */
    @Override
    public Verdict authenticate(Credentials credentials) {
        String name = credentials.username();
        byte[] expected = name == null ? null : hashes.get(name);
        if (name == null || expected == null) {
            return Verdict.ABSTAIN;
        }
        byte[] key = credentials.password();
        if (key == null || !MessageDigest.isEqual(expected, sha256(key))) {
            return Verdict.deny(
                    new Refusal(Reason.BAD_CREDENTIALS, "wrong API key for '" + name + "'"));
        }
        return Verdict.accept(new Principal(TenantId.DEFAULT, name, false));
    }

    @Override
    public void close() {}

    static byte[] sha256(byte[] key) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(key);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
