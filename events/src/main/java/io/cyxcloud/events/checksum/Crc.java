package io.cyxcloud.events.checksum;

/**
 * Combines S3's CRCs using polynomial arithmetic over GF(2). The CRC of two concatenated messages
 * follows from their CRCs and the length of the second. Appending n bytes multiplies the previous
 * CRC by x^(8n) modulo the CRC polynomial. The initial and final XOR with all ones, which all three
 * algorithms use, cancel out.
 *
 * <p>Values are bit-reflected, as usual: the coefficient of x^0 is the highest bit.
 */
public enum Crc {
    CRC32(32, 0xEDB88320L),
    CRC32C(32, 0x82F63B78L),
    CRC64NVME(64, 0x9A6C9329AC4BC9B5L);

    private final int bits;
    private final long polynomial;

    Crc(int bits, long polynomial) {
        this.bits = bits;
        this.polynomial = polynomial;
    }

    public int sizeBytes() {
        return bits / Byte.SIZE;
    }

    /**
     * Returns the CRC of the concatenation of two messages, in time logarithmic in the length.
     *
     * @param secondLengthBytes length of the second message
     */
    public long combine(long first, long second, long secondLengthBytes) {
        if (secondLengthBytes < 0) {
            throw new IllegalArgumentException("negative length: " + secondLengthBytes + " bytes");
        }
        return multiply(first, shift(secondLengthBytes)) ^ second;
    }

    /** Computes x^(8n) modulo the polynomial by repeated squaring. */
    private long shift(long lengthBytes) {
        long power = 1L << (bits - 1 - Byte.SIZE); // x^8
        long product = 1L << (bits - 1); // 1
        for (long remaining = lengthBytes; remaining > 0; remaining >>>= 1) {
            if ((remaining & 1) == 1) {
                product = multiply(product, power);
            }
            power = multiply(power, power);
        }
        return product;
    }

    /** Multiplies two polynomials modulo the CRC polynomial. */
    private long multiply(long a, long b) {
        long product = 0;
        long shifted = b;
        for (int bit = bits - 1; bit >= 0; bit--) {
            product ^= shifted & -((a >>> bit) & 1);
            shifted = (shifted >>> 1) ^ (polynomial & -(shifted & 1));
        }
        return product;
    }
}
