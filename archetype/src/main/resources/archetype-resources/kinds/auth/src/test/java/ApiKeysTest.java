package ${package};

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mortise.spi.RefusedException;
import io.mortise.spi.security.Authenticator;
import io.mortise.spi.security.AuthenticatorProvider;
import io.mortise.spi.testing.security.AuthenticatorTck;

import org.junit.jupiter.api.Test;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;

/** Runs the compatibility kit, and tests the settings. */
class ApiKeysTest extends AuthenticatorTck {
    private static final String KEY = "c29tZSByYW5kb20ga2V5IG9mIHN1ZmZpY2llbnQgbGVuZ3Ro";

    protected AuthenticatorProvider provider() {
        return new ApiKeys();
    }

    @Override
    protected Authenticator open() throws Exception {
        byte[] hash = ApiKeyAuthenticator.sha256(KEY.getBytes(StandardCharsets.UTF_8));
        String keys = "meter:" + HexFormat.of().formatHex(hash);
        return provider().open(context(Map.of("keys", keys)));
    }

    @Override
    protected Account account() {
        return new Account("meter", KEY);
    }

    @Test
    void anEntryThatIsNoHashIsRefusedWithoutShowingIt() {
        assertThatThrownBy(() -> ApiKeys.parse("keys", "meter:secret"))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("plugins.keys.keys")
                .hasMessageNotContaining("secret");
    }
}
