package dev.concordat.verification.conversations.clinic;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** The clinic service, which runs as several instances and contains no code for global transactions. */
@SpringBootApplication
public class ClinicApplication {

    /** Starts an instance with the properties given as arguments. */
    public static void main(String[] arguments) {
        SpringApplication.run(ClinicApplication.class, arguments);
    }
}
