package io.cyxcloud.ingest.warmup;

import java.util.function.IntUnaryOperator;

/**
 * One kernel, called with small inputs until it is compiled.
 *
 * @param megabytesPerSecondMin a speed that compiled code exceeds on any server CPU, and that
 *     interpreted or first-tier code does not reach
 * @param step receives the number of earlier calls, and returns the bytes that it processed
 */
record Exercise(String name, int megabytesPerSecondMin, IntUnaryOperator step) {}
