package dev.concordat.verification.responses.app;

import java.util.List;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.util.ClassUtils;

/** Starts several servers in one JVM, which is much faster than a process for each. */
@SpringBootApplication(proxyBeanMethods = false)
public class ResponsesApplication {

    /** {@code --servers} lists entries of the form {@code factory class:port}, which start in that order. */
    public static void main(String[] arguments) {
        String servers = String.valueOf(new SimpleCommandLinePropertySource(arguments).getProperty("servers"));
        for (String server : servers.split(",", -1)) {
            List<String> parts = List.of(server.split(":", -1));
            Class<?> factory = ClassUtils.resolveClassName(parts.get(0), null);
            SpringApplication application = new SpringApplication(ResponsesApplication.class);
            application.addInitializers(context -> ((GenericApplicationContext) context).registerBean(factory));
            application.setDefaultProperties(Map.of("server.port", parts.get(1)));
            application.run(arguments);
        }
    }
}
