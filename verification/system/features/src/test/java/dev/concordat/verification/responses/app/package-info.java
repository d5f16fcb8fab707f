/** The service that runs the generated programs. It uses only the API that Spring Boot 3.5 and 4 share. */
@NullMarked
package dev.concordat.verification.responses.app;

import org.jspecify.annotations.NullMarked;
