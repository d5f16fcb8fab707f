package dev.concordat.verification.lra;

import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;

/** Provides the application's URL, which Quarkus injects into the TCK's tests as a bean. */
@Singleton
public class DeploymentUrl {

    static String base() {
        return "http://localhost:" + System.getProperty("quarkus.http.test-port");
    }

    @Produces
    URL url() throws MalformedURLException {
        return URI.create(base()).toURL();
    }
}
