/** Runs Dubbo with its Spring Boot starter. */
package dev.concordat.verification.boot35.dubbo;
