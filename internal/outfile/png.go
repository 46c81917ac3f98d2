package outfile

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"hash/crc32"
	"image"
	"image/color"
	"image/png"
	"io"
	"slices"
)

// isPlotPNG recognises a plot by its pixels, because the file has no metadata. A plot has a white margin, and a title in
// the ink of package plot.
func isPlotPNG(c *content) bool {
	const margin = 4
	paper, ink := color.RGBA{0xff, 0xff, 0xff, 0xff}, color.RGBA{0x22, 0x22, 0x22, 0xff}
	top := topOfPNG(c.head)
	if top == nil {
		return false
	}
	titled := false
	for y := range top.Rect.Dy() {
		for x := range top.Rect.Dx() {
			pixel := top.RGBAAt(x, y)
			if min(x, y) < margin && pixel != paper {
				return false
			}
			titled = titled || pixel == ink
		}
	}
	return titled
}

// topOfPNG decodes only the first rows of an image, so a large one needs little memory. It returns nil unless the file
// is laid out as Go writes an opaque image, with the pixels right after the header.
func topOfPNG(file []byte) *image.RGBA {
	const (
		mostRows, mostColumns = 128, 1 << 16

		// The header chunk follows the signature, and has the width, the height and the pixel format.
		headerAt, heightAt, formatAt, headerEnd = 8, 20, 24, 29

		// The chunk of the first pixels follows the header's checksum, and starts with its length and its type.
		typeAt, pixelsAt = 37, 41

		rgb = "\x08\x02\x00\x00\x00" // eight bits for each colour, and no interlacing
	)
	size, err := png.DecodeConfig(bytes.NewReader(file))
	if err != nil || size.Width > mostColumns || len(file) < pixelsAt {
		return nil
	}
	if string(file[formatAt:headerEnd]) != rgb || string(file[typeAt:pixelsAt]) != "IDAT" {
		return nil
	}
	z, err := zlib.NewReader(bytes.NewReader(pixelChunks(file[typeAt-4:])))
	if err != nil {
		return nil
	}
	rows := min(size.Height, mostRows)
	var pixels bytes.Buffer
	packer, _ := zlib.NewWriterLevel(&pixels, zlib.NoCompression) // the level is valid
	_, err = io.CopyN(packer, z, int64(rows*(1+3*size.Width)))    // each row starts with its filter
	if err != nil || packer.Close() != nil {
		return nil
	}
	height := binary.BigEndian.AppendUint32(nil, uint32(rows))
	header := slices.Concat(file[heightAt-4:heightAt], height, []byte(rgb))
	short := slices.Concat(file[:headerAt], chunk("IHDR", header), chunk("IDAT", pixels.Bytes()), chunk("IEND", nil))
	decoded, _ := png.Decode(bytes.NewReader(short)) // it is nil after an error
	top, _ := decoded.(*image.RGBA)
	return top
}

// pixelChunks joins the data of the whole chunks of pixels with which chunks begins.
func pixelChunks(chunks []byte) (data []byte) {
	const frame = 12 // the length, the type and the checksum
	for len(chunks) >= frame && string(chunks[4:8]) == "IDAT" {
		length := int64(binary.BigEndian.Uint32(chunks))
		if length > int64(len(chunks)-frame) {
			break
		}
		data = append(data, chunks[8:8+length]...)
		chunks = chunks[frame+length:]
	}
	return data
}

func chunk(name string, data []byte) []byte {
	length := binary.BigEndian.AppendUint32(nil, uint32(len(data)))
	body := append([]byte(name), data...)
	return binary.BigEndian.AppendUint32(append(length, body...), crc32.ChecksumIEEE(body))
}
