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
// the ink of package plot. A crowded slide shrinks both, so its size and a white first row must do.
func isPlotPNG(c *content) bool {
	const margin = 4
	paper, ink := color.RGBA{0xff, 0xff, 0xff, 0xff}, color.RGBA{0x22, 0x22, 0x22, 0xff}
	header, err := png.DecodeConfig(bytes.NewReader(c.head))
	if err != nil {
		return false
	}
	size := image.Pt(header.Width, header.Height)
	top := topOfPNG(c.head, size)
	if top == nil {
		return false
	}
	count := func(area image.Rectangle, of color.RGBA) (pixels int) {
		for y := range area.Dy() {
			for x := range area.Dx() {
				if top.RGBAAt(x, y) == of {
					pixels++
				}
			}
		}
		return pixels
	}
	blank := func(width, height int) bool { return count(image.Rect(0, 0, width, height), paper) == width*height }
	rows := top.Rect.Dy()
	if size == image.Pt(1920, 1080) {
		return blank(size.X, 1) && !blank(size.X, rows)
	}
	return blank(size.X, margin) && blank(margin, rows) && count(top.Rect, ink) > 0
}

// topOfPNG decodes only the first rows of an image, so a large one needs little memory. It returns nil unless the file
// is laid out as Go writes an opaque image, with the pixels right after the header.
func topOfPNG(file []byte, size image.Point) *image.RGBA {
	const (
		mostRows, mostColumns = 128, 1 << 16

		// The header chunk follows the signature, and has the width, the height and the pixel format.
		headerAt, heightAt, formatAt, headerEnd = 8, 20, 24, 29

		// The chunk of the first pixels follows the header's checksum, and starts with its length and its type.
		typeAt, pixelsAt = 37, 41

		rgb = "\x08\x02\x00\x00\x00" // eight bits for each colour, and no interlacing
	)
	if size.X > mostColumns || len(file) < pixelsAt {
		return nil
	}
	if string(file[formatAt:headerEnd]) != rgb || string(file[typeAt:pixelsAt]) != "IDAT" {
		return nil
	}
	z, err := zlib.NewReader(bytes.NewReader(pixelChunks(file[typeAt-4:])))
	if err != nil {
		return nil
	}
	rows := min(size.Y, mostRows)
	var pixels bytes.Buffer
	packer, _ := zlib.NewWriterLevel(&pixels, zlib.NoCompression) // the level is valid
	_, err = io.CopyN(packer, z, int64(rows*(1+3*size.X)))        // each row starts with its filter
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
