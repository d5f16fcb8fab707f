package dev.concordat.verification.responses;

/** A servlet container, in the version that a line of Spring Boot selects. Spring Boot 4 does not support Undertow. */
enum Container {
    TOMCAT_10("3.5", "web.embedded.tomcat.TomcatServletWebServerFactory"),
    JETTY_12_0("3.5", "web.embedded.jetty.JettyServletWebServerFactory"),
    UNDERTOW("3.5", "web.embedded.undertow.UndertowServletWebServerFactory"),
    TOMCAT_11("4.2", "tomcat.servlet.TomcatServletWebServerFactory"),
    JETTY_12_1("4.2", "jetty.servlet.JettyServletWebServerFactory");

    private final String boot;
    private final String factory;

    Container(String boot, String factory) {
        this.boot = boot;
        this.factory = factory;
    }

    String boot() {
        return boot;
    }

    boolean isJetty() {
        return this == JETTY_12_0 || this == JETTY_12_1;
    }

    /** Returns the size of the body above which the container commits a response. */
    int bufferSize() {
        if (this == UNDERTOW) {
            return (16 << 10) - 20;
        }
        return isJetty() ? 32 << 10 : 8 << 10;
    }

    String factoryClass() {
        return "org.springframework.boot." + factory;
    }
}
