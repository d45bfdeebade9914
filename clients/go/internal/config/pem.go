package config

import (
	"encoding/asn1"
	"encoding/base64"
	"encoding/pem"
	"regexp"
	"strings"
)

// standardPEM rewrites a file of certificates or keys for Go's strict parser. The file may be indented,
// on one line, in UTF-16 or in DER, which gets this label. Headers and damaged blocks are left out.
func standardPEM(content, label string) (blocks []byte) {
	// Without its zero bytes, UTF-16 is ASCII. JSON and environment files escape the line ends.
	text := strings.NewReplacer(`\r`, "", `\n`, "").Replace(strings.ReplaceAll(content, "\x00", ""))
	if !strings.Contains(text, "-----BEGIN") {
		return encodePEM([]byte(content), label)
	}
	block := regexp.MustCompile(`-----BEGIN (?:TRUSTED |X509 )?([A-Z0-9 ]+)-----(?:\s*[\w-]+:.*\n)*([^-]*)-----END`)
	for _, match := range block.FindAllStringSubmatch(text, -1) {
		if der, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(match[2]), "")); err == nil {
			blocks = append(blocks, encodePEM(der, match[1])...)
		}
	}
	return blocks
}

// encodePEM drops what follows the first value, such as OpenSSL's settings for a trusted certificate.
func encodePEM(der []byte, label string) []byte {
	var value asn1.RawValue
	if _, err := asn1.Unmarshal(der, &value); err != nil {
		return nil
	}
	return pem.EncodeToMemory(&pem.Block{Type: label, Bytes: value.FullBytes})
}
