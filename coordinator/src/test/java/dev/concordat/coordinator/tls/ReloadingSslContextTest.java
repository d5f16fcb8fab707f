package dev.concordat.coordinator.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.concordat.verification.support.TestCa;
import dev.concordat.verification.support.TlsIdentity;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/** Tests misconfigured SSL bundles, and bundle changes while a node runs. */
class ReloadingSslContextTest {

    private static final TestCa AUTHORITY = TestCa.named("cluster");
    private static final TlsIdentity NODE = AUTHORITY.issue("n1", "member.concordat");

    private final DefaultSslBundleRegistry bundles = new DefaultSslBundleRegistry();

    private static SslBundle bundle(@Nullable String certificate, @Nullable String key, @Nullable TestCa trusted) {
        return SslBundle.of(new PemSslStoreBundle(
                new PemSslStoreDetails(null, certificate, key),
                PemSslStoreDetails.forCertificate(trusted == null ? null : trusted.pem())));
    }

    private static SslBundle bundle(TlsIdentity node, @Nullable TestCa trusted) {
        return bundle(node.certificatePem(), node.keyPem(), trusted);
    }

    private ReloadingSslContext open(SslBundle bundle, @Nullable String memberName) throws InvalidBundleException {
        bundles.registerBundle("members", bundle);
        return ReloadingSslContext.ofMembers(bundles, "members", memberName);
    }

    private void assertRefused(SslBundle bundle, @Nullable String memberName, String reason) {
        assertThatThrownBy(() -> open(bundle, memberName))
                .isInstanceOf(InvalidBundleException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void rejectsAnUndefinedBundleAndListsTheDefinedOnes() {
        bundles.registerBundle("web", bundle(NODE, AUTHORITY));

        assertThatThrownBy(() -> ReloadingSslContext.ofMembers(bundles, "members", null))
                .hasMessage("there is no bundle 'members' among web");
    }

    @Test
    void memberBundleRequiresAKey() {
        assertRefused(bundle(null, null, AUTHORITY), null, "has no private key");
    }

    /** Otherwise Java would use its default trust store, with all public CAs. */
    @Test
    void memberBundleRequiresATrustStore() {
        assertRefused(bundle(NODE, null), null, "has no trust store");
    }

    @Test
    void aCertificateThatExpiredIsRefusedAtStart() {
        assertRefused(bundle(AUTHORITY.issueExpired("n1"), AUTHORITY), null, "CN=n1 expired at");
    }

    @Test
    void aKeyOfAnotherCertificateIsRefused() {
        String otherKey = AUTHORITY.issue("n2").keyPem();

        assertRefused(bundle(NODE.certificatePem(), otherKey, AUTHORITY), null, "the private key is not that of");
    }

    @Test
    void aCertificateThatOtherMembersWouldRefuseIsRefusedAtStart() {
        TlsIdentity foreign = TestCa.named("another").issue("n1");

        assertRefused(bundle(foreign, AUTHORITY), null, "it is of no authority that is trusted here");
    }

    @Test
    void configuredMemberNameIsRequiredInAdditionToTheCa() throws InvalidBundleException {
        assertThat(open(bundle(NODE, AUTHORITY), "member.concordat").get()).isNotNull();
        assertRefusedAgain();
    }

    private void assertRefusedAgain() {
        bundles.registerBundle("client", bundle(AUTHORITY.issue("some-client"), AUTHORITY));

        assertThatThrownBy(() -> ReloadingSslContext.ofMembers(bundles, "client", "member.concordat"))
                .hasMessageContaining("it does not have the DNS name member.concordat");
    }

    /** Spring reads the files lazily. */
    @Test
    void errorNamesAMissingFile() {
        assertRefused(bundle("/nowhere/n1.crt", "/nowhere/n1.key", AUTHORITY), null, "/nowhere/n1.crt");
    }

    @Test
    void serverWithClientCertificatesRequiresATrustStore() throws InvalidBundleException {
        bundles.registerBundle("web", bundle(NODE, null));

        assertThat(ReloadingSslContext.ofServer(bundles, "web", false).get()).isNotNull();
        assertThatThrownBy(() -> ReloadingSslContext.ofServer(bundles, "web", true))
                .hasMessageContaining("has no trust store");
    }

    /** For participants that have certificates from a public CA and require no client certificate. */
    @Test
    void aClientNeedsNeitherAKeyNorATrustStore() throws InvalidBundleException {
        bundles.registerBundle("calls", bundle(null, null, AUTHORITY));
        bundles.registerBundle("public", bundle(NODE, null));

        assertThat(ReloadingSslContext.ofClient(bundles, "calls").get()).isNotNull();
        assertThat(ReloadingSslContext.ofClient(bundles, "public").get()).isNotNull();
    }

    @Test
    void changedBundleAppliesFromTheNextConnectionOn() throws InvalidBundleException {
        ReloadingSslContext live = open(bundle(NODE, AUTHORITY), null);
        SSLContext before = live.get();

        bundles.updateBundle("members", bundle(AUTHORITY.issue("n1"), AUTHORITY));

        assertThat(live.get()).isNotSameAs(before);
    }

    @Test
    void unusableChangeKeepsThePreviousBundle() throws InvalidBundleException {
        ReloadingSslContext live = open(bundle(NODE, AUTHORITY), null);
        SSLContext before = live.get();

        bundles.updateBundle("members", bundle(AUTHORITY.issueExpired("n1"), AUTHORITY));

        assertThat(live.get()).isSameAs(before);
    }
}
