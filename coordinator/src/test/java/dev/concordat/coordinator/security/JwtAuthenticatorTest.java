package dev.concordat.coordinator.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Date;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests tokens from a small authorization server that publishes its keys over HTTP. */
class JwtAuthenticatorTest {

    private static final String ISSUER = "https://login.example/bank";
    private static final JwtAuthenticator.Claims CLAIMS = new JwtAuthenticator.Claims(
            "azp", "realm_access.roles", Map.of("client", Role.CLIENT, "takes-part", Role.PARTICIPANT));

    private static HttpServer server;
    private static ECKey key;
    private static JwtAuthenticator bearers;

    @BeforeAll
    static void start() throws IOException, JOSEException {
        key = new ECKeyGenerator(Curve.P_256).keyID("k1").generate();
        byte[] keys = new JWKSet(key.toPublicJWK()).toString().getBytes(StandardCharsets.UTF_8);
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/keys", exchange -> {
            exchange.sendResponseHeaders(200, keys.length);
            exchange.getResponseBody().write(keys);
            exchange.close();
        });
        server.start();
        bearers = JwtAuthenticator.of(ISSUER, at("/keys"), "concordat", CLAIMS);
    }

    @AfterAll
    static void stop() {
        server.stop(0);
    }

    private static URI at(String path) {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort() + path);
    }

    private static JWTClaimsSet.Builder claims() {
        return new JWTClaimsSet.Builder()
                .issuer(ISSUER)
                .audience(List.of("other", "concordat"))
                .expirationTime(Date.from(Instant.now().plusSeconds(300)))
                .claim("azp", "bank-a")
                .claim("realm_access", Map.of("roles", List.of("client", "takes-part", "offline_access")));
    }

    private static String signed(JWTClaimsSet.Builder claims) {
        try {
            return signed(JWSAlgorithm.ES256, "JWT", new ECDSASigner(key), claims);
        } catch (JOSEException e) {
            throw new AssertionError(e);
        }
    }

    private static String signed(JWSAlgorithm algorithm, String type, JWSSigner signer, JWTClaimsSet.Builder claims)
            throws JOSEException {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(algorithm)
                        .keyID("k1")
                        .type(new JOSEObjectType(type))
                        .build(),
                claims.build());
        token.sign(signer);
        return token.serialize();
    }

    private static @Nullable Caller callerOf(UnaryOperator<JWTClaimsSet.Builder> change) {
        return bearers.authenticate(signed(change.apply(claims())));
    }

    @Test
    void validTokenYieldsThePrincipalAndItsRoles() throws JOSEException {
        Caller bank = Caller.named("bank-a", EnumSet.of(Role.CLIENT, Role.PARTICIPANT));
        assertThat(callerOf(claims -> claims)).isEqualTo(bank);
        assertThat(bearers.authenticate(signed(JWSAlgorithm.ES256, "at+jwt", new ECDSASigner(key), claims())))
                .isEqualTo(bank);
    }

    static List<UnaryOperator<JWTClaimsSet.Builder>> faults() {
        return List.of(
                claims -> claims.issuer("https://login.example/other"),
                claims -> claims.issuer(null),
                claims -> claims.audience("other"),
                claims -> claims.audience((String) null),
                claims -> claims.expirationTime(Date.from(Instant.now().minusSeconds(120))),
                claims -> claims.expirationTime(null),
                claims -> claims.notBeforeTime(Date.from(Instant.now().plusSeconds(120))),
                claims -> claims.claim("azp", null),
                claims -> claims.claim("azp", " "),
                claims -> claims.claim("azp", "a\nb"),
                claims -> claims.claim("azp", "x".repeat(201)),
                claims -> claims.claim("azp", List.of("bank-a")));
    }

    @ParameterizedTest
    @MethodSource("faults")
    void rejectsAnInvalidToken(UnaryOperator<JWTClaimsSet.Builder> fault) {
        assertThat(callerOf(fault)).isNull();
    }

    @Test
    void rejectsTokensNotSignedByTheIssuer() throws JOSEException {
        ECKey own = new ECKeyGenerator(Curve.P_256).keyID("k1").generate();
        assertThat(bearers.authenticate(signed(JWSAlgorithm.ES256, "JWT", new ECDSASigner(own), claims())))
                .isNull();
        byte[] published = key.toPublicJWK().toString().getBytes(StandardCharsets.UTF_8);
        assertThat(bearers.authenticate(signed(JWSAlgorithm.HS256, "JWT", new MACSigner(published), claims())))
                .isNull();
        assertThat(bearers.authenticate(new PlainJWT(claims().build()).serialize()))
                .isNull();
        String good = signed(claims());
        assertThat(bearers.authenticate(good.substring(0, good.length() - 8) + "AAAAAAAA"))
                .isNull();
    }

    @Test
    void doesNotDecodeATokenThatIsNotAJwt() {
        JwtAuthenticator never = new JwtAuthenticator(
                token -> {
                    throw new AssertionError("decoded");
                },
                CLAIMS);
        assertThat(never.authenticate("a-plain-token")).isNull();
        assertThat(never.authenticate("a.b")).isNull();
        assertThat(never.authenticate("x".repeat(20_000) + "..")).isNull();
    }

    @Test
    void tokenIsUnprovenWhileTheKeysAreUnavailable() {
        JwtAuthenticator blind = JwtAuthenticator.of(ISSUER, at("/nothing"), "concordat", CLAIMS);
        String good = signed(claims());
        for (int i = 0; i < 4; i++) {
            assertThatThrownBy(() -> blind.authenticate(good)).isInstanceOf(TokenUnverifiableException.class);
        }
    }

    @Test
    void rolesMayBeWordsAndClaimsMayHaveDots() throws JOSEException {
        JwtAuthenticator other = JwtAuthenticator.of(
                ISSUER,
                at("/keys"),
                "concordat",
                new JwtAuthenticator.Claims("sub", "https://bank.example/scope", Map.of("read", Role.VIEWER)));
        Caller caller = other.authenticate(
                signed(claims().subject("auth0|77").claim("https://bank.example/scope", "openid read")));
        assertThat(caller).isEqualTo(Caller.named("auth0|77", EnumSet.of(Role.VIEWER)));
    }

    @Test
    void invalidParticipantNameGetsNoParticipantRole() {
        assertThat(callerOf(claims -> claims.claim("azp", "Bank A")))
                .isEqualTo(Caller.named("Bank A", EnumSet.of(Role.CLIENT)));
    }
}
